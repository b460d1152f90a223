# README's two commands on each system, and .ci/run on Debian. Each night, that has the option --all, and the newest Akka.NET is tried.
name: README
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  try-it:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { system: ubuntu-latest, command: ./actorudp }
          - { system: macos-latest, command: ./actorudp }
          - { system: windows-latest, command: .\actorudp.cmd }
    runs-on: ${{ matrix.system }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: ${{ matrix.command }} demo
      - run: ${{ matrix.command }} test
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    # The emulators are Debian's packages, and the lab creates network namespaces.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git libicu72 procps
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory '*'
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - uses: actions/cache@v4
        with:
          path: ~/.cache/actorudp/releases
          key: releases-${{ github.event_name }}-${{ hashFiles('Specs/Compatibility/releases.txt', 'Specs/Compatibility/Program/**', 'Specs/Support/Ports.cs', 'Directory.*') }}
          restore-keys: releases-
      - run: .ci/run ${{ github.event_name == 'schedule' && '--all' || '' }}
  newest-akka:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: ./actorudp akka newest --quick

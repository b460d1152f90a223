# README's two commands on each system, and .ci/run on Debian. Each night and for a release, that has the option --all.
# Each night, the newest Akka.NET is tried as well, and the dependencies are checked for known vulnerabilities.
name: Checks
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:
    inputs:
      all:
        type: boolean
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
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-dotnet@v5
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
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory '*'
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - uses: actions/cache@v5
        with:
          path: ~/.cache/actorudp/releases
          key: releases-${{ github.event_name }}-${{ hashFiles('Specs/Compatibility/releases.txt', 'Specs/Compatibility/Program/**', 'Specs/Support/Ports.cs', 'Directory.*') }}
          restore-keys: releases-
      - run: .ci/run ${{ (github.event_name == 'schedule' || inputs.all) && '--all' || '' }}
  newest-akka:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: ./actorudp akka newest --quick
  vulnerable-packages:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' || inputs.all
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      # Other builds only warn. This one also fails if it can't get the list of vulnerabilities.
      - run: dotnet restore ActorUdp.sln --force -p:NuGetAuditMode=all -p:WarningsNotAsErrors=

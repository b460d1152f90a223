# README's two commands on each system, and each part of .ci/run as a job of its own on Debian.
name: README
on:
  push:
    branches: [main]
  pull_request:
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
  parts:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      list: ${{ steps.list.outputs.list }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        run: echo "list=$(.ci/run --list | jq -cRn '[inputs]')" >>"$GITHUB_OUTPUT"
  check:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.list) }}
    runs-on: ubuntu-latest
    timeout-minutes: 60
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
        if: contains(matrix.part, 'release')
        with:
          path: ~/.cache/actorudp/releases
          key: ${{ matrix.part }}-${{ hashFiles('Specs/Compatibility/releases.txt', 'Specs/Compatibility/Program/**', 'Directory.*') }}
          restore-keys: ${{ matrix.part }}-
      - run: .ci/run ${{ matrix.part }}

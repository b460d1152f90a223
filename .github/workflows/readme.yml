# README's two commands on each system.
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

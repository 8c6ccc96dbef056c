# The tests that CI runs at each commit. Those that need Linux skip themselves, with the reason: tests/Support/Platform.cs.
name: Windows and macOS

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

env:
  NuGetAudit: true   # a package with a known vulnerability fails the restore

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        system: [windows-latest, macos-latest]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0   # the number of commits is the version
          persist-credentials: false
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - run: dotnet build
      - run: dotnet test --no-build --logger trx --filter 'Category!=Release'
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: results-${{ matrix.system }}
          path: '*/*/TestResults/*.trx'

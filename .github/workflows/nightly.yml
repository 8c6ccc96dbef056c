# Tests that take too long for each change: docs/internals/testing.md.
name: Nightly

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

env:
  NuGetAudit: true   # a package with a known vulnerability fails the restore

jobs:
  release-tests:
    strategy:
      fail-fast: false
      matrix:
        suite:
          - tests/Actors.Tests
          - tests/Browser.Tests
          - tests/Cluster.Tests
          - tests/Fuzz.Tests
          - extensions/Hosting.Tests
          - tests/Model.Tests
          - tests/Network.Tests
          - tests/Node.Tests
          - tests/Packages.Tests
          - tests/Peer.Tests
          - tests/Simulation.Tests
          - extensions/EntityFrameworkCore.Tests
          - extensions/Sql.Tests
          - wine
    uses: ./.github/workflows/linux.yml
    with:
      suite: ${{ matrix.suite }}

  # Each run takes the next 10,000 seeds of each kind, and tries the first ones. A failure prints its seed.
  seeds:
    name: Seeds (${{ matrix.kind }})
    strategy:
      fail-fast: false
      matrix:
        include:   # a seed's range decides its kind: tests/Simulation.Tests/Peers/Plan.cs
          - { kind: hostile peers, first: 10000000, count: 2000 }
          - { kind: private objects, first: 60000000, count: 1500 }
          - { kind: lost devices, first: 340000000, count: 1500 }
          - { kind: attachments, first: 410000000, count: 2000 }
          - { kind: the last copy, first: 510000000, count: 10000 }
          - { kind: a server with checks, first: 610000000, count: 1000 }
          - { kind: a server that erases, first: 710000000, count: 1000 }
          - { kind: users with several devices, first: 810000000, count: 1000 }
          - { kind: a copy of the server, first: 910000000, count: 1000 }
          - { kind: groups, first: 1110000000, count: 10000 }
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - name: Simulate
        env:
          FIRST: ${{ matrix.first }}
          COUNT: ${{ matrix.count }}
        # After 4,000 runs the seeds begin again, so that they stay in their range.
        run: dotnet run --project bench -c Release -- sim "$COUNT" "$((FIRST + GITHUB_RUN_NUMBER % 4000 * 10000))"

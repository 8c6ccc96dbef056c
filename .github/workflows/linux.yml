# .ci/run on Debian 12, whose packages it installs. nightly.yml and release.yml call this, too.
name: Linux

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      suite:
        description: Run .ci/release-tests for this suite instead of .ci/run
        type: string
        default: ''

permissions:
  contents: read

env:
  NuGetAudit: true   # a package with a known vulnerability fails the restore

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.suite && 360 || 100 }}
    container:
      image: buildpack-deps:bookworm-scm
      # Some tests make networks and mount small disks. Without these rights they would skip themselves.
      options: --privileged --init --shm-size 2g
    steps:
      - name: Prepare the container
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends libicu72
          # The checkout belongs to the runner's user. Without this, git would not count its commits.
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0   # the number of commits is the version
          persist-credentials: false
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3   # .ci/install gets MySQL with it
        with:
          init-shell: none
      - run: .ci/run
        if: ${{ !inputs.suite }}
      - name: .ci/release-tests
        if: inputs.suite
        env:
          SUITE: ${{ inputs.suite }}
          HHS_SOAK: 'off'   # those tests need an idle machine, or more time than a job has
        run: |
          export HHS_SEEDS="$((100000 + GITHUB_RUN_NUMBER * 2000)),2000"   # new seeds for Sql.Tests
          .ci/release-tests "$SUITE"
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: results-linux-${{ job.check_run_id }}
          path: |
            tests/*/TestResults/*.trx
            extensions/*/TestResults/*.trx
            artifacts/*.log

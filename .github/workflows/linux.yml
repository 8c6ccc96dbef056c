# .ci/run on Debian 12, whose packages it installs. nightly.yml and release.yml call this, too.
name: Linux

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      all-shares:
        description: Afterwards run all tests of Category=Release in full size, but not those of Category=Soak
        type: boolean
        default: false

permissions:
  contents: read

env:
  NuGetAudit: true   # a package with a known vulnerability fails the restore

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.all-shares && 360 || 120 }}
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
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0   # the number of commits is the version, and chooses the share of tests. One share builds an earlier commit
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - uses: actions/setup-node@v6
        with:
          node-version: 22
      - name: .ci/run
        env:
          SINCE: ${{ github.event.pull_request.base.sha || github.event.before }}
        # A forced push or a schedule gives no commit of this clone. Then the recent commits count.
        run: if git cat-file -e "$SINCE^{commit}" 2>/dev/null; then .ci/run "$SINCE"; else .ci/run; fi
      - name: All tests of Category=Release
        if: inputs.all-shares
        run: |
          apt-get install -y -qq --no-install-recommends firefox-esr webkit2gtk-driver xvfb   # .ci/run installs them only for their share
          .ci/released
          export HHS_RELEASED=$PWD/artifacts/released/hhs/hhs HHS_RELEASED_TAB=$PWD/artifacts/released/tab/wwwroot
          export HHS_RELEASED_APP=$PWD/artifacts/released/app/Hhs.BoardApp
          export HHS_SEEDS="$((100000 + GITHUB_RUN_NUMBER * 2000)),2000"   # new seeds for Sql.Tests
          dotnet test --no-build --logger trx --filter 'Category=Release&Category!=Soak'
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: results-linux
          path: |
            tests/*/TestResults/*.trx
            extensions/*/TestResults/*.trx
            artifacts/*.log

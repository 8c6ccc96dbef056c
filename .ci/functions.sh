# Shared by .ci/run and .ci/quick.
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SKIP_FIRST_TIME_EXPERIENCE=1 MSBUILDDISABLENODEREUSE=1
export HHS_LAN=off   # nothing here speaks to the network that the machine is in

say() { echo "ci: $*"; }

count() { grep -c . <<<"$1" || true; }

# Compilers run for minutes only. Without profiling themselves, and with room between two collections, they take a third less processor time.
compile() {
  DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=400 DOTNET_EnableWriteXorExecute=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 \
    DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=10000000 "$@"
}

# Takes the folders of suites as one argument, and then filters of xUnit. A theory is listed once, and an inherited test once for each class.
list_tests() {
  local suites=$1 suite; shift
  for suite in $suites; do
    "$suite/bin/Debug/net10.0/Hhs.${suite##*/}" -noLogo -noColor -list methods "$@" | sed -n '/^Hhs\./p' || return
  done
}

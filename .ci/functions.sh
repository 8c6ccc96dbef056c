# Shared by the scripts in this folder.
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SKIP_FIRST_TIME_EXPERIENCE=1 MSBUILDDISABLENODEREUSE=1
export HHS_LAN=off   # nothing here speaks to the network that the machine is in

say() { echo "ci: $*"; }

# Ends the script after its background jobs.
fail() {
  wait
  say "$1 failed" >&2
  exit 1
}

# Takes the id of a background job, and the name of its log.
finish() {
  wait "$1"
  local status=$?
  cat "artifacts/$2.log"
  return $status
}

# Compilers run for minutes only. Without profiling themselves, and with room between two collections, they take a third less processor time.
compile() {
  DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=400 DOTNET_EnableWriteXorExecute=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 \
    DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=10000000 "$@"
}

install_packages() {
  say "install $*"
  as_root timeout 240 apt-get update -qq &&
    as_root env DEBIAN_FRONTEND=noninteractive timeout 600 apt-get install -y -qq --no-install-recommends "$@" >/dev/null
}

as_root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo -n "$@"; fi; }

failed_steps=0 failed_step_names=""

count_failure() {
  say "$1 failed" >&2
  failed_steps=$((failed_steps + 1))
  failed_step_names+="failed: $1"$'\n'
}

# Takes a timeout in seconds (0 for none), and a command. After a failure, the next steps still run.
step() {
  local limit=$1 started=$SECONDS; shift
  say "$*"
  # Without --foreground, Ctrl-C would not reach the command.
  timeout --foreground "$limit" "$@" || count_failure "'$*'"
  say "that took $((SECONDS - started)) s"
}

test_options=(--no-build --logger trx --logger "console;verbosity=minimal")

# Prints each failed test with the start of its message. A long log is often cut, and only its end is kept.
list_failed_tests() {
  find tests extensions -path '*/TestResults/*.trx' -exec awk '
    /<UnitTestResult / {
      is_failed = /outcome="Failed"/
      lines = 0
      if (is_failed && match($0, /testName="[^"]*"/)) print "failed: " substr($0, RSTART + 10, RLENGTH - 11)
    }
    is_failed && /<Message>/ { lines = 25 }
    lines > 0 { print "  " substr($0, 1, 400); lines = /<\/ErrorInfo>/ ? 0 : lines - 1 }
  ' {} +
}

# Prints the counts of the trx files, and fails if a test or a step has failed.
report() {
  local total executed passed failed skipped=""
  local counters='s/.*<Counters total="\([0-9]*\)" executed="\([0-9]*\)" passed="\([0-9]*\)".*/\1 \2 \3/p'
  read -r total executed passed < <(find tests extensions -path '*/TestResults/*.trx' -exec sed -n "$counters" {} + |
    awk '{ total += $1; executed += $2; passed += $3 } END { print total + 0, executed + 0, passed + 0 }')
  failed=$((executed - passed))
  # A run that ended early has failed although no test says so.
  [ "$failed" != 0 ] || failed=$failed_steps
  list_failed_tests
  [ -z "$failed_step_names" ] || printf '%s' "$failed_step_names"
  [ "$total" = "$executed" ] || skipped=", $((total - executed)) skipped"
  echo "$passed passed, $failed failed$skipped"
  [ "$failed" = 0 ]
}

# Replaces the commands of deploy/group that would change this machine or contact another. GroupServer passes this file to each bash as BASH_ENV.
# $DISK is the server's disk, and $TEST has the test's own files.

# Like the real ssh, this one consumes its input even if the command does not.
ssh() {
  echo "ssh $*" >>"$TEST/commands.log"
  [ -z "${SSH_FAILS_AT:-}" ] || [[ $* != *"$SSH_FAILS_AT"* ]] || return 255
  bash -c "${*:2}" && cat >/dev/null
}

# Each domain points to this machine.
curl() {
  echo "curl $*" >>"$TEST/commands.log"
  command curl --noproxy '*' --connect-to ::127.0.0.1: "$@"
}

useradd() { :; }
journalctl() { cat "$TEST/hhs-group.log"; }
nginx() { "$NGINX_PROGRAM" -c "$TEST/nginx.conf" "$@"; }

apt-get() {
  [ "$1" = install ] || return 0
  mkdir -p "$DISK/etc/nginx/conf.d" "$DISK/var/www/html"
  # Only the scripts read this file. The running nginx has the test's own.
  printf 'events {\n\tworker_connections 768;\n}\n' >"$DISK/etc/nginx/nginx.conf"
}

grep() {
  if [ "${*: -1}" = /proc/cpuinfo ]; then [ "$2" != "${PROCESSOR_LACKS:-}" ]; else command grep "$@"; fi
}

uname() { echo x86_64; }

# Leaves a challenge, as a renewal does.
certbot() {
  local webroot live
  while shift && [ $# != 0 ]; do
    case $1 in
      --webroot-path) webroot=$2 ;;
      --cert-name) live=$DISK/etc/letsencrypt/live/$2 ;;
    esac
  done
  mkdir -p "$live" "$webroot/.well-known/acme-challenge"
  cp "$TEST"/*.pem "$live"
  printf proof >"$webroot/.well-known/acme-challenge/token"
}

# Links to the built sample, which saves packing its libraries. The program and its own files are copies, because it looks for hhs-web beside them.
dotnet() {
  local output=${*: -1}
  mkdir "$output"
  ln -s "$BUILT"/*.dll "$BUILT/runtimes" "$output"
  cp --remove-destination "$BUILT"/Hhs.Samples.Coop* "$output"
  cp -R wwwroot appsettings*.json "$output"
  ln -s "$TEST/runtime" "$output/hhs-web"
  touch --date "${DOTNET_BUILT:-now}" "$output/libcoreclr.so"
}

systemctl() {
  case $* in
    daemon-reload) ;;
    "is-active hhs-group") if flock --nonblock "$TEST/hhs-group.lock" true; then echo activating; else echo active; fi ;;
    "stop hhs-group" | "stop nginx") stop_service "$2" ;;
    "disable --now hhs-group") stop_service hhs-group ;;
    "start hhs-group" | "enable --now hhs-group") start_unit ;;
    "reload-or-restart nginx")
      stop_service nginx
      start_service nginx "$NGINX_PROGRAM" -c "$TEST/nginx.conf"
      ;;
    *) return 1 ;;
  esac
}

unit_setting() { sed -z 's/\\\n//g' "$DISK/etc/systemd/system/hhs-group.service" | sed -n "s/^$1=//p"; }

start_unit() (
  mkdir -p "$DISK/var/lib/$(unit_setting StateDirectory)"
  cd "$(unit_setting WorkingDirectory)"
  start_service hhs-group env $(unit_setting Environment) $(unit_setting ExecStart)
)

# A service inherits a lock, and so holds it until it has ended.
start_service() (
  exec 9>"$TEST/$1.lock"
  flock --nonblock 9 || exit 0
  "${@:2}" </dev/null &>>"$TEST/$1.log" &
  echo $! >"$TEST/$1.pid"
)

stop_service() {
  local signal=TERM
  [ "$1" != nginx ] || signal=KILL   # without its master process, nginx can miss a SIGTERM
  flock --nonblock "$TEST/$1.lock" true || kill -$signal "$(cat "$TEST/$1.pid")"
  flock "$TEST/$1.lock" true
}

hhs() { "$HHS_PROGRAM" "$@"; }

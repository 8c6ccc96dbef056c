#!/usr/bin/env bash
# The part of site.sh that runs on the server, as root. After a failure, each command can be repeated.
set -euo pipefail
umask 022
cd /opt/hhs-group

domain=${2:-}
data=/var/lib/hhs-group
copy=$data.copy
secret=$data/operator-secret
unit=/etc/systemd/system/hhs-group.service
site=/etc/nginx/conf.d/hhs-group.conf
nginx_main=/etc/nginx/nginx.conf

fail() {
  echo "$1" >&2
  exit 1
}

# A second command, such as a backup by cron, could start the app while the first copies or replaces its store.
take_lock() {
  exec 9<.
  flock --nonblock 9 || fail "Another deployment, backup or restore is still running on the server. Try again later."
}

# Browsers store their data by domain, so replacing the domain would cut all members off from theirs.
require_same_domain() {
  if [ -e $site ] && ! grep -qF "server_name $domain;" $site; then
    fail "This server has an app at another domain than $domain. To replace that app, delete $site."
  fi
}

# .NET needs x86-64-v2, which QEMU's default processors lack.
require_processor() {
  [ "$(uname -m)" = x86_64 ] || return 0
  for flag in cx16 lahf_lm popcnt sse4_1 sse4_2 ssse3; do
    grep -qw $flag /proc/cpuinfo || fail ".NET needs a processor with x86-64-v2, and this one lacks $flag. Give the machine another type of processor."
  done
}

require_curl() { type curl &>/dev/null || apt-get install -qy curl >&2; }

get_certificate() {
  # A new server often installs its own updates first, and holds apt's locks meanwhile. Only 'install' can wait for its lock.
  for _ in {1..12}; do
    if apt-get update -q; then break; fi
    sleep 10
  done
  DEBIAN_FRONTEND=noninteractive apt-get install -qy -o DPkg::Lock::Timeout=600 nginx certbot
  # nginx's default site serves this folder now, and nginx.conf does so when certbot's timer renews the certificate.
  certbot certonly --webroot --webroot-path /var/www/html --domain "$domain" --cert-name "$domain" --keep-until-expiring \
    --non-interactive --agree-tos --register-unsafely-without-email --deploy-hook 'systemctl reload nginx'
}

stop_app() {
  if [ -e $unit ]; then systemctl stop hhs-group; fi
}

# The wait is long, because the first start of a release may rewrite a large store. A crash ends it at once.
wait_for_app() {
  local deadline=$((SECONDS + 1200))
  until curl --fail --silent --max-time 10 --noproxy '*' --header "Host: $domain" --output /dev/null http://127.0.0.1:4100/relay.js; do
    case $(systemctl is-active hhs-group) in activating | failed | inactive) return 1 ;; esac
    [ $SECONDS -lt $deadline ] || return 1
    sleep 1
  done
}

# An interrupted update may have left the previous app, which is then the last one known to work.
set_app_aside() {
  if [ -e app ] && [ -e $unit ] && [ ! -e previous ]; then
    cp $unit app/hhs-group.service
    mv app previous
  fi
  rm -rf app
}

restore_previous_app() {
  stop_app
  rm -rf app
  cp previous/hhs-group.service $unit
  mv previous app
  systemctl daemon-reload
  systemctl start hhs-group
}

install_app() {
  local program log
  program=$(basename next/*.runtimeconfig.json .runtimeconfig.json)
  chmod +x "next/$program"
  ln -sf "$program" next/start-app
  chmod -R a+rX,go-w .
  id hhs-group &>/dev/null || useradd --system --home-dir $data --shell /usr/sbin/nologin hhs-group
  require_curl

  stop_app
  set_app_aside
  mv next app
  sed "s/group\.example/$domain/g" deploy/hhs-group.service >$unit
  systemctl daemon-reload
  if systemctl enable --now hhs-group && wait_for_app; then
    rm -rf previous
    return
  fi
  log=$(show_log)
  [ -e previous ] || fail "$log"$'\n'"The app does not start. Read its log above."
  restore_previous_app
  fail "$log"$'\n'"The new app does not start, so the previous one runs again. Read the log above."
}

show_log() { journalctl --unit hhs-group --lines 100 --no-pager; }

# Each WebSocket takes two connections, so Debian's 768 admit only 383 devices. nginx has these settings only in its main file.
raise_connections() {
  local setting='^(\s*worker_connections\s+)([0-9]+)' connections
  [ -e $nginx_main ] || return 0
  connections=$(sed -En "s/$setting.*/\2/p" $nginx_main)
  if [ -n "$connections" ] && [ "$connections" -lt 4096 ]; then sed -Ei "s/$setting/\14096/" $nginx_main; fi
  # The setting may be in an included file, and nginx allows it only once.
  if [[ $(cat $nginx_main; nginx -T 2>&1) != *worker_rlimit_nofile* ]]; then sed -i '1i worker_rlimit_nofile 16384;' $nginx_main; fi
}

# A file with a mistake must not stay, because nginx would then neither start after a reboot nor load a renewed certificate.
install_site() {
  local previous=
  if [ -e $site ]; then previous=$(cat $site); else get_certificate; fi
  sed "s/group\.example/$domain/g" deploy/nginx.conf >$site
  # nginx allows this setting only once, and the server may have its own.
  if [[ $(nginx -t 2>&1) == *'"server_names_hash_bucket_size" directive is duplicate'* ]]; then sed -i '/^server_names_hash_bucket_size/d' $site; fi
  if ! nginx -t -q; then
    if [ -n "$previous" ]; then echo "$previous" >$site; else rm $site; fi
    fail "nginx refuses its configuration. The app and its data are unchanged."
  fi
  raise_connections
  systemctl reload-or-restart nginx
}

# A crash of the server may have left an earlier copy.
make_empty_copy() {
  rm -rf $copy
  mkdir -m 700 $copy
}

# A copy of a running store can be corrupt. The app stops for the local copy only, and runs again during the download.
back_up() {
  make_empty_copy
  trap 'rm -rf $copy; systemctl start hhs-group' EXIT
  stop_app
  cp -a $data/. $copy
  systemctl start hhs-group
  tar -czf - -C $copy .
}

# Without its unit, neither a reboot nor a backup by cron starts the relay again. A deployment does.
retire() {
  if [ -e $unit ]; then
    systemctl disable --now hhs-group >&2
    rm $unit
    systemctl daemon-reload
  fi
  tar -czf - -C $data .
}

# The mark makes the relay wait for the members' devices, even if the backup is of an earlier release.
receive_backup() {
  make_empty_copy
  trap 'rm -rf $copy' EXIT
  tar -xzf - --no-same-owner -C $copy
  touch $copy/store.db.restored
}

# This prints nothing, because output to a lost connection would end the script between the two moves.
# At the next start, systemd gives the folder to the app's user.
replace_data() {
  stop_app
  if [ -e $data ]; then mv -T $data "$(mktemp -d $data.replaced-XXXXXX)"; fi
  mv -T $copy $data
}

# curl gets the secret on its input, because all users of the server can read its arguments.
ask_app() {
  require_curl
  echo "Authorization: Bearer $(<$secret)" | curl --fail --silent --show-error --noproxy '*' --header @- --data-raw "$2" "http://127.0.0.1:4100/operator/$1"
}

case $1 in
  install)
    take_lock
    require_processor
    require_same_domain
    install_site
    install_app
    ;;
  backup)
    take_lock
    back_up
    ;;
  retire)
    take_lock
    retire
    ;;
  status | wait | resume) ask_app "$1" "" ;;
  log) show_log ;;
  secret) if [ -e $secret ]; then cat $secret; fi ;;
  groups) ask_app list "" ;;
  drop) ask_app drop "$2" || fail "No group was dropped. Compare the id with those that 'groups' shows." ;;
  restore)
    take_lock
    require_processor
    require_same_domain
    receive_backup
    install_site
    replace_data
    install_app
    ;;
  *) fail "The scripts on the server are older than yours. Deploy first." ;;
esac

#!/usr/bin/env bash
# Deploys, backs up and restores a group's app over SSH. Run it on your own computer, in the app's folder.
# A project's own deploy/site.sh runs this file from the package Hhs.Hosting. See docs/peer-to-peer/deploy.md in the manual of Hhs.Actors.
set -euo pipefail
umask 077   # a backup has the relay's private key
exec </dev/null   # ssh would consume the caller's input, such as further pasted commands

usage="usage: bash $0 deploy|backup|retire|log|link|groups|status|wait|resume USER@DOMAIN
       bash $0 restore USER@DOMAIN BACKUP
       bash $0 drop USER@DOMAIN GROUP"

fail() {
  echo "$1" >&2
  exit 1
}

as_root() {
  if [ "$user" = root ]; then
    ssh "$user@$domain" "$@"
  else
    ssh "$user@$domain" sudo -n "$@"
  fi
}

on_server() { as_root bash /opt/hhs-group/deploy/server.sh "$@"; }

# The app includes .NET, so the server needs none.
upload() {
  local processor runtime
  processor=$(as_root uname -m)
  case $processor in
    x86_64) runtime=linux-x64 ;;
    aarch64) runtime=linux-arm64 ;;
    *) fail "The server's processor is not supported: $processor" ;;
  esac
  # The project is named, because an editor may have put a solution beside it.
  dotnet publish ./*.csproj --self-contained --runtime $runtime --output "$work/next"
  cp -R "$(dirname "${BASH_SOURCE[0]}")" "$work/deploy"
  # This is one connection, because 'ufw limit' blocks the sixth in 30 seconds. --touch gives each file a new time, and so a new ETag.
  local unpack="mkdir -p /opt/hhs-group && cd /opt/hhs-group && rm -rf next && tar -xzf - --touch --no-same-owner"
  # By default, a Mac's tar adds metadata, which becomes warnings and further files on Linux.
  COPYFILE_DISABLE=1 tar -czf - --no-xattrs -C "$work" next deploy | as_root "sh -c '$unpack'"
}

# The server's own updates do not reach the .NET in the app. Its files have the date of their build, and a newer one comes almost every month.
report_dotnet() {
  echo "It includes .NET $(sed -n '/"version"/{s/.*: *"//;s/".*//p;q;}' "$work"/next/*.runtimeconfig.json), which only a deployment updates."
  if [ -n "$(find "$work/next" -name libcoreclr.so -mtime +$dotnet_days_max)" ]; then
    echo "Warning: that .NET is over $dotnet_days_max days old, so it probably lacks security fixes. Update your .NET SDK, and deploy again." >&2
  fi
}

# The secret is behind the #, which a browser does not send, so nginx cannot log it. An app from an earlier template has none.
print_link() {
  local secret
  secret=$(on_server secret)
  [ -n "$secret" ] || return 0
  echo "Open this setup link to found a group. Keep it secret, because it lets anybody store groups on your server:"
  echo "https://$domain/#found=$secret"
}

wait_for_app() {
  local error deadline=$((SECONDS + 120))
  echo "Waiting for https://$domain"
  while [ $SECONDS -lt $deadline ]; do
    if error=$(curl --fail --silent --show-error --max-time 10 "https://$domain:443/relay.js" 2>&1); then return; fi
    sleep 1
  done
  on_server log
  fail "https://$domain does not answer ($error). Read the app's log above, and check that port 443 is open."
}

has_backup() { compgen -G "$backups/*.tar.gz" >/dev/null; }

# On an empty server, the relay would make a new key. The answer is a text, so that a failure of ssh or sudo does not look like a lost key.
refuse_new_key() {
  local answer
  has_backup || return 0
  answer=$(as_root "sh -c 'test -e /var/lib/hhs-group/identity.json || echo lost'")
  if [[ $answer == *lost ]]; then
    fail "The server has lost the relay's key. Use 'restore' with a file of $backups. To start anew instead, move that folder away."
  fi
}

download() {
  local file
  file=$backups/$(date -u +%Y-%m-%d-%H%M%S).tar.gz
  mkdir -p "$backups"
  on_server "$1" >"$unfinished"
  tar -tzf "$unfinished" ./identity.json ./store.db >/dev/null
  mv "$unfinished" "$file"
  echo "The relay's key and data are saved in $file"
}

back_up() {
  download backup
  wait_for_app
}

[[ ${2:-} =~ ^([a-z_][a-z0-9._-]*)@([a-z0-9][a-z0-9.-]*)$ ]] || fail "$usage"
user=${BASH_REMATCH[1]}
domain=${BASH_REMATCH[2]}
dotnet_days_max=60
backups=$HOME/hhs-backups/$domain
unfinished=$backups/unfinished-$$
work=$(mktemp -d)
trap 'rm -rf "$work" "$unfinished"' EXIT

case $1 in
  deploy)
    refuse_new_key
    upload
    on_server install "$domain"
    wait_for_app
    # The relay seals with its key, so that must not exist only on the server.
    has_backup || back_up
    echo "The app runs at https://$domain"
    report_dotnet
    print_link
    ;;
  backup) back_up ;;
  retire)
    download retire
    echo "The app has stopped. Point the domain to the new server, and run 'restore' with that file, and then 'resume'."
    ;;
  log | groups | status | wait | resume) on_server "$1" ;;
  link)
    link=$(print_link)
    [ -n "$link" ] || fail "The app on the server is from an earlier template, which has no setup link."
    echo "$link"
    ;;
  drop)
    # The server's shell reads the id, so it may have only the characters of Base64.
    [[ ${3:-} =~ ^[A-Za-z0-9+/]{43}=$ ]] || fail "$usage"
    on_server drop "$3"
    ;;
  restore)
    [ $# = 3 ] || fail "$usage"
    tar -tzf "$3" ./identity.json ./store.db >/dev/null || fail "$3 is not a complete backup. The server is unchanged."
    upload
    on_server restore "$domain" <"$3"
    wait_for_app
    echo "The restored app runs at https://$domain"
    echo "Each group waits for its members' devices, for up to three days. 'status' shows who is missing, and 'resume' ends the wait."
    report_dotnet
    print_link
    ;;
  *) fail "$usage" ;;
esac

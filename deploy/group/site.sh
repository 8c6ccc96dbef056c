#!/usr/bin/env bash
# Deploys, backs up and restores a group's app over SSH. Run it on your own computer, in the app's folder.
# See docs/peer-to-peer/deploy.md in the manual of Hhs.Actors.
set -euo pipefail
umask 077   # a backup has the relay's private key

usage="usage: bash $0 deploy|backup|log USER@DOMAIN
       bash $0 restore USER@DOMAIN BACKUP"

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
  dotnet publish --self-contained --runtime $runtime --output "$work/next"
  cp -R "$(dirname "$0")" "$work/deploy"
  as_root rm -rf /opt/hhs-group/next
  as_root mkdir -p /opt/hhs-group
  # --touch gives each file a new time, and so a new ETag.
  tar -czf - -C "$work" next deploy | as_root tar -xzf - --touch --no-same-owner -C /opt/hhs-group
}

wait_for_app() {
  if ! curl --fail --silent --max-time 5 --retry 120 --retry-delay 1 --retry-connrefused "https://$domain:443/relay.js" >/dev/null; then
    on_server log
    fail "https://$domain does not answer. Read the app's log above, and check that port 443 is open."
  fi
}

has_backup() { compgen -G "$backups/*.tar.gz" >/dev/null; }

# On an empty server, the relay would make a new key.
refuse_new_key() {
  if has_backup && ! as_root test -e /var/lib/hhs-group/identity.json; then
    fail "The server has lost the relay's key. Use 'restore' with a file of $backups. To start anew instead, move that folder away."
  fi
}

back_up() {
  local file
  file=$backups/$(date -u +%Y-%m-%d-%H%M%S).tar.gz
  mkdir -p "$backups"
  on_server backup >"$backups/unfinished"
  tar -tzf "$backups/unfinished" ./identity.json ./store.db >/dev/null
  mv "$backups/unfinished" "$file"
  echo "The relay's key and data are saved in $file"
  wait_for_app
}

[[ ${2:-} =~ ^([a-z_][a-z0-9._-]*)@([a-z0-9][a-z0-9.-]*)$ ]] || fail "$usage"
user=${BASH_REMATCH[1]}
domain=${BASH_REMATCH[2]}
backups=$HOME/hhs-backups/$domain
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

case $1 in
  deploy)
    upload
    refuse_new_key
    on_server install "$domain"
    wait_for_app
    # Invitations and the sealer depend on the relay's key, so it must not exist only on the server.
    has_backup || back_up
    echo "The app runs at https://$domain"
    ;;
  backup) back_up ;;
  log) on_server log ;;
  restore)
    [ $# = 3 ] || fail "$usage"
    tar -tzf "$3" ./identity.json ./store.db >/dev/null || fail "$3 is not a complete backup. The server is unchanged."
    upload
    on_server restore "$domain" <"$3"
    on_server install "$domain"
    wait_for_app
    echo "The restored app runs at https://$domain"
    ;;
  *) fail "$usage" ;;
esac

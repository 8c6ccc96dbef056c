#!/usr/bin/env bash
# The part of site.sh that runs on the server, as root. After a failure, each command can be repeated.
set -euo pipefail
umask 022
cd /opt/hhs-group

domain=${2:-}
data=/var/lib/hhs-group
unit=/etc/systemd/system/hhs-group.service
site=/etc/nginx/conf.d/hhs-group.conf

# Browsers store their data by domain, so replacing the domain would cut all members off from theirs.
require_same_domain() {
  if [ -e $site ] && ! grep -qF "server_name $domain;" $site; then
    echo "This server has an app at another domain than $domain. To replace that app, delete $site." >&2
    exit 1
  fi
}

get_certificate() {
  apt-get update -q
  # A new server often installs its own updates first, and holds the lock meanwhile.
  DEBIAN_FRONTEND=noninteractive apt-get install -qy -o DPkg::Lock::Timeout=600 nginx certbot
  # nginx's default site serves this folder now, and nginx.conf does so when certbot's timer renews the certificate.
  certbot certonly --webroot --webroot-path /var/www/html --domain "$domain" --cert-name "$domain" --keep-until-expiring \
    --non-interactive --agree-tos --register-unsafely-without-email --deploy-hook 'systemctl reload nginx'
}

stop_app() {
  if [ -e $unit ]; then systemctl stop hhs-group; fi
}

install_app() {
  local program
  program=$(basename next/*.runtimeconfig.json .runtimeconfig.json)
  chmod +x "next/$program"
  ln -sf "$program" next/start-app
  chmod -R a+rX,go-w .
  id hhs-group &>/dev/null || useradd --system --home-dir $data --shell /usr/sbin/nologin hhs-group

  stop_app
  rm -rf app
  mv next app
  sed "s/group\.example/$domain/g" deploy/hhs-group.service >$unit
  systemctl daemon-reload
  systemctl enable --now hhs-group
}

install_site() {
  sed "s/group\.example/$domain/g" deploy/nginx.conf >$site
  nginx -t -q
  systemctl reload-or-restart nginx
}

# A copy of a running store can be corrupt. The app stops for the local copy only, and runs again during the download.
back_up() {
  copy=$(mktemp -d $data.backup-XXXXXX)
  trap 'rm -rf "$copy"; systemctl start hhs-group' EXIT
  stop_app
  cp -a $data/. "$copy"
  systemctl start hhs-group
  tar -czf - -C "$copy" .
}

# At the next start, systemd gives the folder to the app's user.
restore() {
  copy=$(mktemp -d $data.restore-XXXXXX)
  trap 'rm -rf "$copy"' EXIT
  tar -xzf - --no-same-owner -C "$copy"
  stop_app
  if [ -e $data ]; then mv -vT $data "$(mktemp -d $data.replaced-XXXXXX)"; fi
  mv "$copy" $data
}

case $1 in
  install)
    require_same_domain
    [ -e $site ] || get_certificate
    install_app
    install_site
    ;;
  backup) back_up ;;
  log) journalctl --unit hhs-group --lines 100 --no-pager ;;
  restore)
    require_same_domain
    restore
    ;;
esac

#!/bin/sh
# Installs this folder in /etc/holdfast, and starts the host's node. Run it as root, and again after `holdfast setup renew`.
# It replaces certificates, but keeps settings, API keys and CAs unless it is given --replace.
set -eu
node=@NODE_ID@
target=${DESTDIR:-}/etc/holdfast
case "$*" in
  '') replace=false ;;
  --replace) replace=true ;;
  *) echo "usage: $0 [--replace]" >&2; exit 2 ;;
esac
cd "$(dirname "$0")"

conflicts() { ! $replace && [ -e "$target/$1" ] && ! cmp -s "$1" "$target/$1"; }

for file in secrets/*/ca.crt secrets/*/tls.key; do
  if conflicts "$file"; then
    echo "$target/$file differs, so this folder may be another host's or cluster's. Pass --replace to overwrite it." >&2
    exit 1
  fi
done

groupadd --system --force holdfast
(umask 022 && mkdir -p "$target")
for dir in secrets secrets/*/; do
  install -d -m 750 "$target/$dir"
  chgrp holdfast "$target/$dir"
done
for file in *.env secrets/*-key secrets/*/*; do
  if [ "${file##*/}" != tls.crt ] && conflicts "$file"; then
    echo "Kept $target/$file, which differs. Pass --replace to overwrite it." >&2
  # Replacing a file detaches the mount that hides it from running units, so an unchanged one is left alone.
  elif ! cmp -s "$file" "$target/$file"; then
    install -m 640 "$file" "$target/$file.new"
    chgrp holdfast "$target/$file.new"
    mv "$target/$file.new" "$target/$file"
  fi
done

systemctl daemon-reload
if [ -n "$node" ]; then systemctl enable --now "holdfast-node@$node"; fi

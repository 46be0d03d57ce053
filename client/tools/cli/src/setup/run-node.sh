#!/bin/sh
# Runs this host's node from this folder, without systemd. Its data is in ./holdfast-data-ID unless you pass --dir.
set -eu
folder=$(dirname "$0")
set -a
# shellcheck source=/dev/null
. "$folder/node-@NODE_ID@.env"
export HOLDFAST_ID=@NODE_ID@ HOLDFAST_DIR=holdfast-data-@NODE_ID@ HOLDFAST_ADMIN_KEY_FILE="$folder/secrets/admin-key"
export HOLDFAST_TLS="$folder/secrets/server" HOLDFAST_PEER_TLS="$folder/secrets/peer"
exec "${HOLDFAST_BIN:+$HOLDFAST_BIN/}holdfast-node" "$@"

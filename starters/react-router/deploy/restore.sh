#!/bin/sh
# Replaces the database's contents with a dump: a path, or a name in BACKUP_DIR. A failure changes nothing.
set -eu
: "${DATABASE_URL:?}"
file=${1:?Usage: restore.sh FILE}
[ -f "$file" ] || file=${BACKUP_DIR:-.}/$file

script=$(mktemp)
trap 'rm -f "$script"' EXIT
pg_restore --no-owner --no-privileges --file="$script" "$file"
# Dropping the schemas also removes tables that are newer than the dump.
psql --no-psqlrc --quiet --single-transaction --set=ON_ERROR_STOP=1 --dbname="$DATABASE_URL" \
  --command='set client_min_messages = warning; drop schema if exists public, drizzle cascade; create schema public' \
  --file="$script" >/dev/null
echo "Restored $file"

#!/bin/sh
# Replaces all data in $DATABASE_URL with a dump: a path, or a name in $BACKUP_DIR. A failure loses nothing.
set -eu
: "${DATABASE_URL:?}"
file=${1:?Usage: restore.sh FILE}
[ -f "$file" ] || file=${BACKUP_DIR:-.}/$file

# Unpacked first: in a pipe, psql would commit the readable half of a damaged dump.
script=$(mktemp)
trap 'rm -f "$script"' EXIT
pg_restore --no-owner --no-privileges --file="$script" "$file"
if [ -d "${file%.dump}.uploads" ]; then
  # No name is used twice, so this only adds files.
  rsync --archive "${file%.dump}.uploads/" "${UPLOAD_DIR:?}"
fi
PGOPTIONS=--client-min-messages=warning psql --no-psqlrc --quiet --single-transaction --set=ON_ERROR_STOP=1 \
  --dbname="$DATABASE_URL" --command='DROP SCHEMA IF EXISTS public CASCADE; CREATE SCHEMA public' --file="$script" > /dev/null
echo "Restored $file"

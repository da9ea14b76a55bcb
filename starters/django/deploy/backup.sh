#!/bin/sh
# Dumps $DATABASE_URL into $BACKUP_DIR every day, or once with --once. Keeps the newest $BACKUP_KEEP dumps (14).
set -eu
: "${DATABASE_URL:?}" "${BACKUP_DIR:?}"

if [ "${1:-}" != --once ]; then
  while true; do
    # Restarts must not push the dumps of earlier days out.
    if [ -z "$(find "$BACKUP_DIR" -name 'backup-*.dump' -mmin -1440 2> /dev/null)" ]; then
      sh "$0" --once || echo "The backup failed. It will be tried again in ten minutes." >&2
    fi
    sleep 600
  done
fi

umask 077
mkdir -p "$BACKUP_DIR"
file=$BACKUP_DIR/backup-$(date -u +%Y%m%dT%H%M%SZ).dump
trap 'rm -f "$file.partial"' EXIT
pg_dump --format=custom --file="$file.partial" --dbname="$DATABASE_URL"
mv "$file.partial" "$file"
printf '%s\n' "$BACKUP_DIR"/backup-*.dump | sort -r | tail -n "+$((${BACKUP_KEEP:-14} + 1))" | while read -r old; do
  rm -- "$old"
done
echo "$file"

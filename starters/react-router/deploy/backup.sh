#!/bin/sh
# Dumps the database into BACKUP_DIR every day, or once with --once, and keeps the newest BACKUP_KEEP dumps.
set -eu
: "${DATABASE_URL:?}" "${BACKUP_DIR:?}"
keep=${BACKUP_KEEP:-14}
[ "$keep" -ge 1 ] || { echo "BACKUP_KEEP must be at least 1" >&2; exit 2; }

if [ "${1:-}" != --once ]; then
  while true; do
    if sh "$0" --once; then sleep 86400; else sleep 600; fi
  done
fi

umask 077
mkdir -p "$BACKUP_DIR"
partial=$(mktemp "$BACKUP_DIR/.partial-XXXXXX")
trap 'rm -f "$partial"' EXIT
trap 'exit 1' INT TERM
pg_dump --format=custom --file="$partial" --dbname="$DATABASE_URL"
file=$BACKUP_DIR/backup-$(date -u +%Y%m%dT%H%M%SZ).dump
mv "$partial" "$file"
printf '%s\n' "$BACKUP_DIR"/backup-*.dump | sort -r | tail -n "+$((keep + 1))" | while read -r old; do rm -- "$old"; done
echo "$file"

#!/bin/sh
# Backs up $DATABASE_URL and $UPLOAD_DIR into $BACKUP_DIR every day, and copies that to $RESTIC_REPOSITORY if it is set.
#   --once              does so now
#   --before-migration  makes a local backup only, so that a deployment does not depend on the other machine
# The newest $BACKUP_KEEP (14) of each kind are kept.
set -eu
: "${DATABASE_URL:?}" "${BACKUP_DIR:?}"
keep=${BACKUP_KEEP:-14}
[ "$keep" -ge 1 ] || { echo "BACKUP_KEEP must be at least 1." >&2; exit 2; }
umask 077
mkdir -p "$BACKUP_DIR"
cd "$BACKUP_DIR"

back_up() {
  name=$1-$(date -u +%Y%m%dT%H%M%SZ)
  partial=$(mktemp -d .partial-XXXXXX)
  trap 'rm -rf "$partial"' EXIT
  trap 'exit 1' INT TERM
  pg_dump --format=custom --file="$partial/dump" --dbname="$DATABASE_URL"
  if [ -d "${UPLOAD_DIR:-}" ]; then
    # A file that the previous backup has becomes a hard link, and takes no more space.
    previous=$(find . -maxdepth 1 -name "$1-*.uploads" | sort | tail -n 1)
    rsync --archive ${previous:+"--link-dest=$PWD/$previous"} "$UPLOAD_DIR/" "$partial/uploads"
    chmod 700 "$partial/uploads"
    rm -rf "$name.uploads"
    mv "$partial/uploads" "$name.uploads"
  fi
  mv "$partial/dump" "$name.dump"
  printf '%s\n' "$1"-*.dump | sort -r | tail -n "+$((keep + 1))" | while read -r old; do
    rm -rf -- "$old" "${old%.dump}.uploads"
  done
  echo "$PWD/$name.dump"
}

copy_off_site() {
  [ -n "${RESTIC_REPOSITORY:-}" ] || return 0
  restic cat config > /dev/null 2>&1 || restic init --quiet
  restic unlock --quiet # only locks whose process has ended
  newest=$(printf '%s\n' backup-*.dump | sort | tail -n 1)
  restic backup --quiet --tag product "${newest%.dump}".*
  restic forget --quiet --tag product --group-by tags --keep-within 2d --keep-daily "$keep" --keep-monthly 3 --prune
  touch .copied
}

# The monitor raises the alarm when these requests stop, so it also notices a service that no longer runs.
report_success() {
  [ -z "${BACKUP_PING_URL:-}" ] || curl --fail --silent --show-error --max-time 20 --output /dev/null "$BACKUP_PING_URL" ||
    echo "The backup is complete, but the request to BACKUP_PING_URL failed." >&2
}

is_due() { [ -z "$(find . -maxdepth 1 -name "$1" -mmin -1440)" ]; }

case ${1:-} in
  --before-migration) back_up before-migration ;;
  --once)
    back_up backup
    rm -f .copied
    copy_off_site
    report_success
    ;;
  --if-due)
    # Restarts and failed copies must not push the backups of earlier days out.
    if is_due 'backup-*.dump'; then
      back_up backup
      rm -f .copied
    fi
    [ -e .copied ] || copy_off_site
    report_success
    ;;
  '')
    cd "$OLDPWD"
    [ -n "${RESTIC_REPOSITORY:-}" ] || echo "RESTIC_REPOSITORY is not set, so backups stay on this machine." >&2
    while true; do
      sh "$0" --if-due || echo "The backup failed. It will be tried again in ten minutes." >&2
      sleep 600
    done
    ;;
  *)
    echo "Usage: backup.sh [--once | --before-migration]" >&2
    exit 2
    ;;
esac

#!/bin/sh
# The servers that ez knows: run_KIND becomes the server, and ready_KIND succeeds when it answers.
# known_services.cc sets the variables and calls one function. A data folder appears whole or not at all.
: "${data:?}" "${port:?}" "${socket:?}" "${password?}" "${sql?}"
PATH=$PATH:/usr/sbin:/usr/libexec

# need PROGRAM APT-PACKAGES DNF-PACKAGES
need() {
  command -v "$1" > /dev/null && return
  install="sudo apt-get install $2"
  if command -v dnf > /dev/null; then install="sudo dnf install $3"; fi
  echo "$1 is not installed. Install it with: $install"
  exit 127
}

find_postgres() {
  for folder in $(printf '%s\n' /usr/lib/postgresql/*/bin /usr/pgsql-*/bin | sort -V); do
    if [ -x "$folder/initdb" ]; then PATH=$folder:$PATH; fi
  done
}

init_postgres() {
  rm -rf "$data.new"
  initdb -D "$data.new" -U postgres --auth=trust -E UTF8 --wal-segsize=1 --no-sync "$@"
}

initdb_option() {
  printf '%s\n' "${POSTGRES_INITDB_ARGS:-}" | sed -nE "s/--no-locale/--locale=C/; s/.*--$1[= ]['\"]?([^ '\"]+).*/\\1/p"
}

# Sorts as the official image does. ICU stands in for a locale that is not installed; with ka-shifted it
# passes over spaces and punctuation, as glibc does. Before PostgreSQL 15 only the order of bytes is left.
init_postgres_with_locale() {
  locale=$({ initdb_option lc-collate; initdb_option locale; echo en_US.utf8; } | head -n 1)
  icu=$(initdb_option icu-locale)
  if [ -z "$icu" ]; then
    init_postgres --locale="$locale" && return
    icu=$(echo "${locale%%.*}" | tr _ -)-u-ka-shifted
  fi
  init_postgres --locale=C.UTF-8 --locale-provider=icu --icu-locale="$icu" || init_postgres
}

run_postgres() {
  find_postgres
  need initdb postgresql 'postgresql-server postgresql-contrib'
  if [ -d "$data.migrated" ]; then data=$data.migrated; fi # from kept_database.cc
  if [ ! -d "$data" ]; then
    init_postgres_with_locale
    printf '%s' "$sql" | postgres --single -F -D "$data.new" -c exit_on_error=on postgres
    mv "$data.new" "$data"
  fi
  exec postgres -D "$data" -p "$port" -c listen_addresses=127.0.0.1 -c unix_socket_directories=/tmp \
    -c fsync=off -c synchronous_commit=off -c full_page_writes=off
}

ready_postgres() {
  find_postgres
  pg_isready -q -h 127.0.0.1 -p "$port" -U postgres -d postgres
}

run_mysql() {
  server=$(command -v mariadbd || command -v mysqld || echo mariadbd)
  for program in "$server" "$(command -v mysql || echo mariadb)"; do
    need "$program" 'mariadb-server-core mariadb-client-core' mariadb-server
  done
  # Each workspace copies the files that the server opens for writing, so the log is small.
  set -- --loose-innodb-log-file-size=8M --innodb-flush-log-at-trx-commit=0 --innodb-use-native-aio=0 \
    --innodb-flush-method=nosync --character-set-server=utf8mb4 --skip-log-bin --skip-name-resolve
  if [ ! -d "$data" ]; then
    rm -rf "$data.new"
    if "$server" --version | grep -q MariaDB; then
      mariadb-install-db --no-defaults --datadir="$data.new" --auth-root-authentication-method=normal \
        --skip-test-db "$@"
    else
      "$server" --no-defaults --initialize-insecure --datadir="$data.new" "$@"
    fi
    printf '%s' "$sql" > "$data.new/accounts.sql"
    mv "$data.new" "$data"
  fi
  exec "$server" --no-defaults --datadir="$data" --bind-address=127.0.0.1 --port="$port" --socket="$socket" \
    --init-file="$data/accounts.sql" --loose-mysqlx=0 "$@"
}

# A server that refuses the user has answered, too.
ready_mysql() {
  "$(command -v mysql || echo mariadb)" --no-defaults -h 127.0.0.1 -P "$port" -u root -Ne 'select 1' 2>&1 |
    grep -q -E '^1$|^ERROR 1045'
}

run_redis() {
  server=$(command -v redis-server || command -v valkey-server || echo redis-server)
  need "$server" redis-server redis
  mkdir -p "$data"
  exec "$server" --dir "$data" --bind 127.0.0.1 --port "$port" --save 3600 1 --requirepass "$password"
}

ready_redis() {
  "$(command -v redis-cli || echo valkey-cli)" -h 127.0.0.1 -p "$port" ping | grep -q -E 'PONG|NOAUTH'
}

run_mail() {
  if ! command -v mailpit > /dev/null; then
    echo 'mailpit is not installed. Install it with: conda install -c conda-forge mailpit'
    exit 127
  fi
  MP_DISABLE_VERSION_CHECK=true exec mailpit --smtp "127.0.0.1:$port" --listen 127.0.0.1:8025 \
    --smtp-auth-accept-any --smtp-auth-allow-insecure --smtp-disable-rdns
}

ready_mail() {
  grep -q "$(printf ':%04X 00000000:0000 0A' "$port")" /proc/net/tcp && mailpit readyz --listen 127.0.0.1:8025
}

install_stripe() {
  if command -v localstripe > /dev/null || [ -x "$data/bin/localstripe" ]; then return; fi
  need python3 python3-venv python3
  python3 -m venv "$data" && "$data/bin/pip" install -q --no-cache-dir --disable-pip-version-check localstripe==1.15.10
}

run_stripe() {
  PATH=$PATH:$data/bin
  exec localstripe --port "$port" --from-scratch
}

ready_stripe() {
  grep -q "$(printf ':%04X 0*:0000 0A' "$port")" /proc/net/tcp6
}

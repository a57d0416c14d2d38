#!/bin/sh
# Runs a PostgreSQL server until Ctrl-C. Its files are in data/.
set -eu
cd "$(dirname "$0")"

if [ ! -d data ]; then
  initdb --pgdata data --username postgres --auth trust --encoding UTF8 --no-locale
fi

# Debezium reads the write-ahead log, and needs the level `logical`.
exec postgres -D data -p "${PGPORT:-5432}" \
  -c wal_level=logical -c listen_addresses=127.0.0.1 -c unix_socket_directories=

#!/bin/sh
# Builds records.node from the C files here, into this folder or the given one. Silent, and never
# fails: without a C compiler that supports the processor, npm packages are used instead.
exec >/dev/null 2>&1
[ "$(uname)" = Linux ] || exit 0
source=$(dirname "$0")
folder=${1:-$source}
# An installed package has no TypeScript sources and loads the module from dist/.
[ -n "$1" ] || [ -e "$source/../record" ] || folder=$source/../../dist/native
# Replace it atomically: a running node may be using the old file.
mkdir -p "$folder" &&
  "${CC:-cc}" -O3 $CFLAGS -std=gnu11 -shared -fPIC -fvisibility=hidden \
    -o "$folder/records.node.$$" "$source"/*.c &&
  mv "$folder/records.node.$$" "$folder/records.node"
exit 0

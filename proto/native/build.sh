#!/bin/sh
# Builds records.node from the C files here, into this folder or the given one. If that fails, no
# older module is left there, and Samsa works without one. Takes CC and CFLAGS.
source=$(dirname "$0")
folder=${1:-$source}
# An installed package has no TypeScript sources and loads the module from dist/.
[ -n "$1" ] || [ -e "$source/../record" ] || folder=$source/../../dist/native
module=$folder/records.node

hardening='-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2 -fstack-protector-strong -fstack-clash-protection
  -Wl,-z,relro,-z,now,-z,noexecstack'
case $(uname -m) in
  x86_64) hardening="$hardening -fcf-protection" ;;
  aarch64) hardening="$hardening -mbranch-protection=standard" ;;
esac

# gnu2x is C23, under the name that the GCC 12 of the image's Debian knows, too.
# Replace it atomically: a running node may be using the old file.
[ "$(uname)" = Linux ] && mkdir -p "$folder" &&
  "${CC:-cc}" -O3 -Wall -Wextra -Wformat=2 $hardening $CFLAGS -std=gnu2x -shared -fPIC \
    -fvisibility=hidden -o "$module.$$" "$source"/*.c &&
  mv "$module.$$" "$module" && exit 0
rm -f "$module" "$module.$$"
echo 'samsa: the C module was not built; it needs Linux and a C compiler (cc)' >&2
exit 1

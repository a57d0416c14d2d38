#!/bin/sh
# npm runs this after each install in a checkout, and when it packs a git dependency. It sets this
# variable only in the second case, which needs dist/. In a checkout any command makes the build.
[ -z "${_PACOTE_NO_PREPARE_:-}" ] || exec node scripts/build.ts
# The optional package "node" has binaries for glibc alone: on Alpine the machine's Node must serve.
node_modules/.bin/node --version >/dev/null 2>&1 || rm -f node_modules/.bin/node
hash -r
node cli/from-source.js --version >/dev/null || exit 0

#!/bin/sh
# npm runs this after each install in a checkout, which needs no build, and when it packs a git
# dependency, which does. It sets this variable only in the second case.
[ -n "${_PACOTE_NO_PREPARE_:-}" ] || exit 0
exec node scripts/build.ts

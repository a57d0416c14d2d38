#!/bin/sh
# `npm run docs`: builds the manual as a web site. VitePress is installed only here, on first use.
set -eu
cd "$(dirname "$0")/.."
action=${1:-build}
case $action in
  build | dev | preview) ;;
  *)
    cat <<'END'
Usage: npm run docs -- [build|dev|preview]

  build      writes the site to .cache/site, and fails on a dead link (the default)
  dev        serves the pages, and reloads them when they change
  preview    serves the built site

SAMSA_DOCS_BASE is the path under which the site is hosted, such as /samsa/.
SAMSA_DOCS_SOURCE_URL is where the repository's files can be browsed, for links to examples and code.
END
    [ "$action" = --help ]
    exit
    ;;
esac
site=docs/.vitepress
[ $site/node_modules/.package-lock.json -nt $site/package-lock.json ] ||
  npm ci --prefix $site --ignore-scripts --no-audit --no-fund
exec $site/node_modules/.bin/vitepress "$action" docs

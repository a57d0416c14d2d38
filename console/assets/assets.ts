// The page's static files: built and compressed by `npm run build` or, in a checkout, served from
// source. Only this folder of the console reads files.

import { readFileSync } from 'node:fs'
import { type Asset, readSource } from './source.ts'

/** Made by scripts/build.ts, beside dist/cli. */
export const builtFiles: Readonly<Record<string, string>> = {
  '/app/main.js': 'text/javascript; charset=utf-8',
  '/app/connectors.js': 'text/javascript; charset=utf-8',
  '/app/findings.js': 'text/javascript; charset=utf-8',
  '/app/queue.js': 'text/javascript; charset=utf-8',
  '/app/queues.js': 'text/javascript; charset=utf-8',
  '/app/schemas.js': 'text/javascript; charset=utf-8',
  '/app/style.css': 'text/css; charset=utf-8',
  '/fonts/next.woff2': 'font/woff2',
  '/fonts/mono.woff2': 'font/woff2',
}

export class Assets {
  readonly #isSource = import.meta.url.endsWith('.ts')
  readonly #built = new Map<string, Asset>()
  readonly #basePath: string

  /** `basePath`: the path of the pages, '' for the root; it must need no escaping in HTML. */
  constructor(basePath: string) {
    this.#basePath = basePath
  }

  read(path: string): Asset | undefined {
    if (this.#isSource) return readSource(path)
    const type = builtFiles[path]
    if (type === undefined) return undefined
    const known = this.#built.get(path)
    if (known !== undefined) return known
    const file = (end: string) => readFileSync(new URL(`../console${path}${end}`, import.meta.url))
    const asset = type.startsWith('font/')
      ? { type, bytes: file('') }
      : { type, bytes: file(''), compressed: file('.br') }
    this.#built.set(path, asset)
    return asset
  }

  /** The same document for every view: the page selects the view by its URL. */
  get document(): Buffer {
    const base = this.#basePath
    const script = this.#isSource ? '/app/main.ts' : '/app/main.js'
    return Buffer.from(`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="samsa-base" content="${base}">
<title>Samsa</title>
<link rel="icon" href="${base}/icon.svg" type="image/svg+xml">
<link rel="preload" href="${base}/fonts/next.woff2" as="font" type="font/woff2" crossorigin>
<link rel="stylesheet" href="${base}/app/style.css">
<script type="module" src="${base}${script}"></script>
</head>
<body><noscript>The console needs JavaScript.</noscript></body>
</html>
`)
  }
}

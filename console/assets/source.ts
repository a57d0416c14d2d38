// Serves the page from a checkout without a build: Node strips the types from its modules, and
// package names are replaced by paths, so that a browser can run them.

import { readFileSync } from 'node:fs'
import module from 'node:module'
import { fileURLToPath } from 'node:url'

export interface Asset {
  readonly type: string
  readonly bytes: Buffer
  /** The same, compressed by Brotli. */
  readonly compressed?: Buffer
}

const packages: Readonly<Record<string, string>> = {
  preact: 'preact',
  'preact/hooks': 'preact/hooks',
  uplot: 'uplot/dist/uPlot.esm.js',
}
const fonts = ['next', 'mono'] as const
const stylesheets = ['style.css', 'frame.css']

export function readSource(path: string): Asset | undefined {
  const font = fonts.find((one) => path === `/fonts/${one}.woff2`)
  if (font !== undefined) return { type: 'font/woff2', bytes: readFileSync(fontPath(font)) }
  if (path.startsWith('/lib/')) return readPackage(path)
  if (path === '/app/style.css') {
    return { type: 'text/css; charset=utf-8', bytes: Buffer.from(readStyles()) }
  }
  // Matches only our own file names, so that a path cannot escape the folder.
  if (!/^\/app(?:\/[a-z0-9-]+)+\.ts$/.test(path)) return undefined
  const file = new URL(`..${path}`, import.meta.url)
  const text = readIfThere(file)
  if (text === undefined) return undefined
  return scriptOf(withoutTypes(text), path)
}

/** All stylesheets as one. Its URLs are made relative, as the console may be under a path. */
export function readStyles(): string {
  return stylesheets
    .map((name) => readFileSync(new URL(`../app/${name}`, import.meta.url), 'utf8'))
    .join('\n')
    .replaceAll("url('/", "url('../")
}

export function fontPath(font: (typeof fonts)[number]): string {
  const name = `atkinson-hyperlegible-${font}`
  const file = `@fontsource-variable/${name}/files/${name}-latin-wght-normal.woff2`
  return fileURLToPath(import.meta.resolve(file))
}

function readPackage(path: string): Asset | undefined {
  const found = packages[path.slice('/lib/'.length).replace(/\.js$/, '')]
  if (found === undefined) return undefined
  return scriptOf(readFileSync(fileURLToPath(import.meta.resolve(found)), 'utf8'), path)
}

function scriptOf(text: string, path: string): Asset {
  const root = '../'.repeat(path.split('/').length - 2)
  const linked = text.replaceAll(
    /(\bfrom\s*|\bimport\s*)(["'])([a-z][a-z/]*)\2/g,
    (whole, before: string, quote: string, name: string) =>
      packages[name] === undefined ? whole : `${before}${quote}${root}lib/${name}.js${quote}`,
  )
  return { type: 'text/javascript; charset=utf-8', bytes: Buffer.from(linked) }
}

/** Suppresses Node's warning that this function is experimental; users need not see it. */
function withoutTypes(text: string): string {
  const emitWarning = process.emitWarning.bind(process)
  process.emitWarning = () => undefined
  try {
    return module.stripTypeScriptTypes(text)
  } finally {
    process.emitWarning = emitWarning
  }
}

function readIfThere(file: URL): string | undefined {
  try {
    return readFileSync(file, 'utf8')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}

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

export function readSource(path: string): Asset | undefined {
  const font = fonts.find((one) => path === `/fonts/${one}.woff2`)
  if (font !== undefined) return { type: 'font/woff2', bytes: readFileSync(fontPath(font)) }
  if (path.startsWith('/lib/')) return readPackage(path.slice('/lib/'.length).replace(/\.js$/, ''))
  // Matches only our own file names, so that a path cannot escape the folder.
  if (!/^\/app(?:\/[a-z0-9-]+)+\.(?:ts|css)$/.test(path)) return undefined
  const file = new URL(`..${path}`, import.meta.url)
  const text = readIfThere(file)
  if (text === undefined) return undefined
  if (path.endsWith('.css')) return { type: 'text/css; charset=utf-8', bytes: Buffer.from(text) }
  return scriptOf(withoutTypes(text))
}

export function fontPath(font: (typeof fonts)[number]): string {
  const name = `atkinson-hyperlegible-${font}`
  const file = `@fontsource-variable/${name}/files/${name}-latin-wght-normal.woff2`
  return fileURLToPath(import.meta.resolve(file))
}

function readPackage(name: string): Asset | undefined {
  const found = packages[name]
  if (found === undefined) return undefined
  return scriptOf(readFileSync(fileURLToPath(import.meta.resolve(found)), 'utf8'))
}

function scriptOf(text: string): Asset {
  const linked = text.replaceAll(
    /(\bfrom\s*|\bimport\s*)(["'])([a-z][a-z/]*)\2/g,
    (whole, before: string, quote: string, name: string) =>
      packages[name] === undefined ? whole : `${before}${quote}/lib/${name}.js${quote}`,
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

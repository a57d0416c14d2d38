// Builds the console's page: its modules as one small file, plus styles and fonts. The script and
// the styles are precompressed once, with Brotli at its best compression.

import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { brotliCompressSync } from 'node:zlib'
import { fontPath } from '@samsa/console/assets/source'
import { build } from 'rolldown'

const source = join(dirname(dirname(fileURLToPath(import.meta.url))), 'console/app')

export async function buildConsole(target: string): Promise<void> {
  await build({
    cwd: source,
    input: { main: 'main.ts' },
    platform: 'browser',
    output: { dir: join(target, 'app'), format: 'esm', entryFileNames: '[name].js', minify: true },
    logLevel: 'warn',
  })
  const styles = readFileSync(join(source, 'style.css'), 'utf8')
  writeFileSync(join(target, 'app/style.css'), withoutComments(styles))
  for (const name of ['main.js', 'style.css']) {
    const file = join(target, 'app', name)
    writeFileSync(`${file}.br`, brotliCompressSync(readFileSync(file)))
  }
  mkdirSync(join(target, 'fonts'))
  for (const font of ['next', 'mono'] as const) {
    copyFileSync(fontPath(font), join(target, 'fonts', `${font}.woff2`))
  }
}

function withoutComments(styles: string): string {
  return styles.replaceAll(/\/\*.*?\*\//gs, '').replaceAll(/\n\s*/g, '\n')
}

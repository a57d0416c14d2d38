// Makes the tarball of @samsa/client work outside the checkout. `npm pack` calls it before packing,
// to build client/dist and point package.json at it, and afterwards, to restore package.json.

import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { bundleClient } from './bundle-client.ts'
import { removeUnreached, writeDeclarations } from './declarations.ts'

const root = dirname(dirname(fileURLToPath(import.meta.url)))
const client = join(root, 'client')
const dist = join(client, 'dist')
const types = join(dist, 'types')
const manifest = join(client, 'package.json')
const saved = join(client, 'package.json.saved')

async function pack(): Promise<void> {
  rmSync(dist, { recursive: true, force: true })
  await bundleClient({ input: { client: join(client, 'client.ts') }, folder: dist })
  writeDeclarations(join(client, 'tsconfig.types.json'), types)
  const entry = join(types, 'client/client.d.ts')
  removeUnreached(types, [entry])
  // A project's own `lib` may be older.
  const libs = ['es2022', 'esnext.disposable'].map((lib) => `/// <reference lib="${lib}" />\n`)
  writeFileSync(entry, libs.join('') + readFileSync(entry, 'utf8'))
  writeManifest()
}

function writeManifest(): void {
  const { dependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    readonly dependencies: Readonly<Record<string, string>>
  }
  const versionsOf = (...names: string[]) =>
    Object.fromEntries(names.map((name) => [name, dependencies[name]]))
  renameSync(manifest, saved)
  const {
    private: _private,
    scripts: _scripts,
    ...fields
  } = JSON.parse(readFileSync(saved, 'utf8')) as Record<string, unknown>
  const [main, mainTypes] = ['./dist/client.js', './dist/types/client/client.d.ts']
  const packed = {
    ...fields,
    type: 'commonjs',
    engines: { node: '>=26' },
    exports: {
      '.': { types: mainTypes, default: main },
      './package.json': './package.json',
    },
    // For TypeScript's `moduleResolution: node10`, which ignores `exports`.
    main,
    types: mainTypes,
    // Only the types need these two.
    dependencies: versionsOf('@grpc/grpc-js', 'protobufjs'),
    optionalDependencies: versionsOf('lz4-napi', 'snappy'),
  }
  writeFileSync(manifest, `${JSON.stringify(packed, undefined, 2)}\n`)
}

const [when] = process.argv.slice(2)
if (when === 'before') await pack()
else renameSync(saved, manifest)

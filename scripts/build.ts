// `npm run build`: builds the release as JavaScript in dist/. `node dist/cli/main.js` runs without
// TypeScript, and finds its packages in the node_modules above it.
// Our modules are bundled into one file per command, because loading hundreds of modules one by one
// costs time and memory at every start.

import { spawnSync } from 'node:child_process'
import { chmodSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build, type OutputOptions } from 'rolldown'
import { buildConsole } from './build-console.ts'
import { buildLibrary } from './build-library.ts'
import { type Lockfile, lockfileFor } from './shipped-packages.ts'

const root = dirname(dirname(fileURLToPath(import.meta.url)))
/** A folder is given for the build of a checkout (cli/checkout-build.js), which checks no types. */
const given = process.argv[2]
const dist = given ?? join(root, 'dist')

/** Each is built separately, so that a worker thread loads only what it uses. */
const entries = {
  main: 'cli/main.ts',
  'controller-thread': 'broker/controller-thread/worker.ts',
  'cleaner-thread': 'broker/log/cleaner-thread/worker.ts',
  'held-thread': 'broker/queues/held-thread/worker.ts',
  'pattern-thread': 'broker/runtime/pattern-thread/worker.ts',
  'schema-thread': 'broker/features/schemas/thread/worker.ts',
  'decompression-thread': 'broker/partition/decompression-thread/worker.ts',
  'iceberg-thread': 'broker/features/tables/thread/worker.ts',
  // Not 'bucket-thread', which would overwrite the chunk of that name in main.
  'store-thread': 'broker/features/tiering/bucket/worker.ts',
}
/** Packages that are bundled, because their many files would be loaded one by one. */
const inlined: readonly string[] = [
  'protobufjs',
  'ajv',
  'ajv-formats',
  'pino',
  '@prometheus-io/client',
  '@kubernetes/client-node',
  '@peculiar/asn1-cms',
  '@peculiar/asn1-pfx',
  '@peculiar/asn1-schema',
  '@peculiar/x509',
  'reflect-metadata',
  'croner',
  'hyparquet',
  'hyparquet-writer',
  'node-forge',
  'js-yaml',
  '@aws-sdk/client-s3',
  'openid-client',
  // Bundled into the console's page.
  'preact',
  'uplot',
]
/** Files of their own, which proto/grpc/grpc-js.ts and base/json-shape.ts load when needed. */
const loadedLate = { 'grpc-js': '@grpc/grpc-js', typebox: 'typebox/schema' }
/**
 * Of this package's 3,000 modules only the configuration is used. The others are left out, because
 * loading them costs memory and time.
 */
const withoutSideEffects = /node_modules\/@kubernetes\/client-node\//
/** Dependencies needed only by unused parts of the bundled packages. */
const neverLoaded: readonly string[] = ['@grpc/proto-loader']

interface PackageJson {
  readonly name: string
  readonly version: string
  readonly dependencies: Readonly<Record<string, string>>
  readonly [field: string]: unknown
}

async function main(): Promise<void> {
  const started = performance.now()
  if (given === undefined) {
    checkTypes()
    rmSync(dist, { recursive: true, force: true })
  }
  const shipped = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as PackageJson
  const packages = [...Object.keys(shipped.dependencies), ...neverLoaded].filter(
    (name) => !isInside(name),
  )
  const external = (id: string) => packages.some((name) => id === name || id.startsWith(`${name}/`))
  for (const [name, path] of Object.entries(entries)) {
    await build({
      cwd: root,
      input: { [name]: path },
      platform: 'node',
      treeshake: { moduleSideEffects: [{ test: withoutSideEffects, sideEffects: false }] },
      external: (id, importer) => external(id) || (name !== 'main' && isService(id, importer)),
      output: outputOf(name),
      logLevel: 'warn',
    })
  }
  await buildNode(external)
  for (const [name, path] of Object.entries(loadedLate)) {
    await build({
      cwd: root,
      input: { [name]: path },
      platform: 'node',
      external,
      output: {
        dir: join(dist, 'cli'),
        format: 'cjs',
        exports: 'named',
        entryFileNames: '[name].cjs',
      },
      logLevel: 'warn',
    })
  }
  await buildConsole(join(dist, 'console'))
  if (given === undefined) await buildLibrary(join(dist, 'lib'))
  writePackage(shipped)
  writePlugin()
  buildNative()
  chmodSync(join(dist, 'cli/main.js'), 0o755)
  const seconds = ((performance.now() - started) / 1000).toFixed(1)
  console.log(`build: dist/cli/main.js in ${seconds} s`)
}

/**
 * The program once more, with only the command `node`, for cli/main.ts and the nodes of test
 * clusters. In main, what the commands share is cut into small files. A node would load over 300 of
 * them, which takes a sixth of its start and 2 MB of private memory (Node 26.15).
 */
async function buildNode(external: (id: string) => boolean): Promise<void> {
  const isOtherCommand = (id: string, importer = '') =>
    importer.includes('/cli/command/sections/') && /\/(commands|kube)\/(?!node\.ts$)/.test(id)
  // A group also takes what its modules import. The second is loaded while the controller starts.
  const first = /\/cli\/(process|commands\/node|serve\/serve-node)\.ts$/
  const second = /\/(cluster-link|broker-role|stored-copy|features\/\w+\/service)\.ts$/
  const groups = [
    { name: 'first', test: first, priority: 2 },
    { name: 'second', test: second, priority: 1 },
    { name: 'test-set-up', test: /\/testing\/set-up\.ts$/ },
  ]
  await build({
    cwd: root,
    input: { 'node.process': 'cli/process.ts', 'test-node': entries.main },
    platform: 'node',
    external: (id, importer) => external(id) || isOtherCommand(id, importer),
    output: { ...outputOf('node'), codeSplitting: { groups } },
    logLevel: 'warn',
  })
}

function outputOf(name: string): OutputOptions {
  return {
    dir: join(dist, 'cli'),
    format: 'esm',
    // In one file, Node's modules would be loaded even if only a dynamic import needs them.
    // node:tls then parses all root certificates, which takes 2 MB (Node 24.21).
    codeSplitting: true,
    // Names without a hash: stack traces of two builds can be compared.
    entryFileNames: '[name].js',
    chunkFileNames: name === 'main' ? '[name].js' : `${name}.[name].js`,
    // V8 keeps the source in memory, with two bytes for each character if one is beyond Latin-1.
    comments: { legal: true, annotation: false, jsdoc: false },
    charset: 'ascii',
  }
}

/** A thread reads the declarations of features, and never runs the code that they load. */
function isService(id: string, importer: string | undefined): boolean {
  return (
    /^\.\/(?:calls|offline|service)\.ts$/.test(id) && importer?.endsWith('/feature.ts') === true
  )
}

/** Whether a package is bundled in dist/, and so need not be installed. */
function isInside(name: string): boolean {
  return (
    inlined.includes(name) ||
    Object.values(loadedLate).some((path) => `${path}/`.startsWith(`${name}/`))
  )
}

function checkTypes(): void {
  const args = ['-p', join(root, 'tsconfig.build.json')]
  const run = spawnSync(join(root, 'node_modules/.bin/tsc'), args, { stdio: 'inherit' })
  if (run.status === 0) return
  console.error('build: the compiler found errors; nothing was built')
  process.exit(1)
}

/** Optional: the script says why it fails, and the Dockerfile checks the result. */
function buildNative(): void {
  spawnSync('sh', [join(root, 'proto/native/build.sh'), join(dist, 'native')], { stdio: 'inherit' })
}

/** kubectl finds its plugins by the name of a program. */
function writePlugin(): void {
  const source = readFileSync(join(root, 'cli/kubectl-samsa.js'), 'utf8')
  const path = join(dist, 'cli/kubectl-samsa.js')
  writeFileSync(path, source.replace('./from-source.js', './main.js'))
  chmodSync(path, 0o755)
}

/** For the version, for Node to know the files as modules, and for `npm ci` in dist/. */
function writePackage(shipped: PackageJson): void {
  const { name, version, description, license, type, engines } = shipped
  const left = Object.entries(shipped.dependencies).filter(([each]) => !isInside(each))
  const dependencies = Object.fromEntries(left)
  const fields = { name, version, description, license, type, engines, dependencies }
  const bin = { samsa: './cli/main.js', 'kubectl-samsa': './cli/kubectl-samsa.js' }
  const made = { ...fields, bin }
  writeJson('package.json', made)
  const whole = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')) as Lockfile
  writeJson('package-lock.json', lockfileFor(made, whole))
}

function writeJson(name: string, value: object): void {
  writeFileSync(join(dist, name), `${JSON.stringify(value, undefined, 2)}\n`)
}

await main()

// Samsa installed outside the checkout, as users have it: from tarballs and from a git address. The
// programs serve and use a node there, the built console works, and @samsa/client has its types.
// Tests of three runners start clusters with `samsa/testing`.

import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { SamsaProcess } from '../../support/cli/samsa-process.ts'
import { TestBrowser } from '../../support/conformance/browser.ts'
import { expectFigure } from '../../support/conformance/figures.ts'
import { freePort, testClusterPorts } from '../../support/conformance/ports.ts'
import { run } from '../../support/conformance/processes.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { repositoryDir } from '../../support/conformance/target.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { sendFirstRecord } from '../../support/console/first-record.ts'
import { consoleUrlOf } from '../../support/console/stage.ts'

const install = ['install', '--no-audit', '--no-fund']
const timeoutMs = 600_000

conformanceSuite('packages', [], () => {
  let folder = ''
  let app = ''
  let samsaTarball = ''
  let clientTarball = ''
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'samsa-packages-'))
    app = join(folder, 'app')
    mkdirSync(app)
    // Pack in a clone of HEAD: packing changes files that other suites use meanwhile.
    const clone = join(folder, 'samsa')
    await run('git', ['clone', '--quiet', '--shared', repositoryDir, clone])
    symlinkSync(join(repositoryDir, 'node_modules'), join(clone, 'node_modules'))
    const pack = ['pack', '--pack-destination', folder]
    await run('npm', pack, { cwd: clone, timeoutMs })
    await run('npm', [...pack, '-w', 'client'], { cwd: clone, timeoutMs })
    const tarballs = readdirSync(folder).filter((name) => name.endsWith('.tgz'))
    expect(tarballs.toSorted()).toEqual([
      expect.stringMatching(/^samsa-\d/),
      expect.stringMatching(/^samsa-client-/),
    ])
    samsaTarball = join(folder, tarballs.toSorted()[0] ?? '')
    clientTarball = join(folder, tarballs.toSorted()[1] ?? '')
    writeFileSync(join(app, 'package.json'), '{"type":"module"}')
    const wanted = [samsaTarball, clientTarball, '@types/node@26', 'node@26.0.0']
    await run('npm', [...install, ...wanted, 'jest@30', 'kafkajs@2.2.4'], { cwd: app, timeoutMs })
  }, timeoutMs)
  afterAll(() => rmSync(folder, { recursive: true, force: true }))

  it('from tarballs run, write to and read from a node on the oldest supported Node', async () => {
    await useInstalled(app, /^v26\.0\.0\n/)
  })

  it('run a node without TLS whose controller does not load node:tls', async () => {
    const preload = join(folder, 'list-modules.cjs')
    writeFileSync(preload, listModules)
    const { node } = await startDev(app, ['--require', preload])
    const loaded = await waitFor(() => /^loaded: (.*)\n/m.exec(node.stderr)?.[1]?.split(','), {
      what: "the modules of the controller's thread",
      timeoutMs: 60_000,
    })
    expect(loaded).toContain('NativeModule zlib')
    expect(loaded).not.toContain('NativeModule tls')
  })

  describe('give tests a cluster', () => {
    const tool = (path: string) => join(repositoryDir, 'node_modules', path)

    /** With the project's Node. Fails if a cluster's directory is left. */
    async function runIn(cwd: string, args: readonly string[]): Promise<string> {
      const temporary = mkdtempSync(join(folder, 'tmp-'))
      const PATH = `${programIn(app, '')}${delimiter}${process.env.PATH}`
      const env = { PATH, TMPDIR: temporary, SAMSA_PORT_RANGE: testClusterPorts }
      const { text } = await run(programIn(app, 'node'), args, { cwd, env })
      expect(readdirSync(temporary).filter((name) => name.startsWith('samsa'))).toEqual([])
      return text
    }

    it('in the example, under node:test', async () => {
      const example = join(app, 'example')
      cpSync(join(repositoryDir, 'examples/testing'), example, { recursive: true })
      expect(await runIn(example, ['--test', '--test-reporter=tap'])).toContain('# pass 2\n')
    })

    it.each([
      ['jest', 'cjs', () => [programIn(app, 'jest'), '--detectOpenHandles']],
      ['jest', 'mjs', () => ['--experimental-vm-modules', programIn(app, 'jest')]],
      ['vitest', 'mjs', () => [tool('vitest/vitest.mjs'), 'run', '--globals', '--pool=threads']],
      ['node:test', 'cjs', () => ['--test', '--test-reporter=tap']],
    ] as const)('under %s, from a .%s file', async (runner, extension, args) => {
      const project = mkdtempSync(join(app, 'runner-'))
      const jest = { testMatch: ['**/*.test.*'], transform: {}, testTimeout: 120_000 }
      writeFileSync(join(project, 'package.json'), JSON.stringify({ jest }))
      writeFileSync(join(project, `cluster.test.${extension}`), userTest(runner, extension))
      const text = await runIn(project, args())
      expect(text).toMatch(/Tests:? +1 passed|# pass 1\n/)
      expect(text).not.toMatch(/open handle|did not exit|samsa ready/)
    })

    it('with types for both kinds of module, and `await using`', async () => {
      const project = mkdtempSync(join(app, 'typed-'))
      const files = ['main.mts', 'main.cts']
      for (const name of files) writeFileSync(join(project, name), typedProgram)
      const options = ['--strict', '--module', 'node16', '--target', 'es2022', '--types', 'node']
      await run(tool('.bin/tsc'), [...options, ...files], { cwd: project })
      for (const name of ['main.mjs', 'main.cjs']) expect(await runIn(project, [name])).toBe('0\n')
    })
  })

  it('from a git URL are built on install and work on the Node of the image', async () => {
    const project = join(folder, 'project')
    mkdirSync(project)
    writeFileSync(join(project, 'package.json'), '{"type":"module"}')
    const wanted = [`git+file://${repositoryDir}`, clientTarball, '@types/node@26', 'node@26.15.1']
    await run('npm', [...install, ...wanted], { cwd: project, timeoutMs })
    await useInstalled(project, /^v26\.15\./)
  })

  it('from tarballs work when installed globally', async () => {
    const prefix = join(folder, 'global')
    const globally = [...install, '--global', '--prefix', prefix]
    await run('npm', [...globally, samsaTarball, clientTarball], { cwd: folder, timeoutMs })
    const { stdout } = await run(join(prefix, 'bin/samsa'), ['--help'])
    expect(stdout.toString()).toContain('Usage: samsa')
    const plugin = await run(join(prefix, 'bin/kubectl-samsa'), ['--help'])
    expect(plugin.stdout.toString()).toContain('Usage: samsa kube')
    const client = join(prefix, 'lib/node_modules/@samsa/client')
    const load = ['--import', '@samsa/client', '--print', '"loaded"']
    expect((await run('node', load, { cwd: client })).text).toBe('loaded\n')
  })

  conformanceSuite('in a browser', ['chromium'], () => {
    it('serve the built console, which sends a first record', async () => {
      const { node, port } = await startDev(app)
      const browser = await TestBrowser.start()
      onTestFinished(() => browser.close())
      const page = await browser.load(await consoleUrlOf(node))
      await browser.shows('Cluster is healthy')
      expect(await page.locator('script').getAttribute('src')).toBe('/app/main.js')
      const { bytes, ms } = await page.evaluate<{ bytes: number; ms: number }>(firstView)
      console.log(`the console's first view: ${Math.round(bytes / 1000)} kB, ${Math.round(ms)} ms`)
      expectFigure(bytes, 150_000, 'bytes of the first view')
      expectFigure(ms, 300, 'ms until the first view')
      await sendFirstRecord(browser, { topic: 'greetings', value: 'hello' })
      const read = ['-b', `127.0.0.1:${port}`, '-t', 'greetings', '--from-beginning', '--until-end']
      const { stdout } = await run(programIn(app, 'samsa'), ['consume', ...read])
      expect(stdout.toString()).toBe('hello\n')
      expect(browser.faults).toEqual([])
    })
  })
})

/** Uses both entries of the package. */
function userTest(runner: string, extension: 'cjs' | 'mjs'): string {
  const load = (names: string, from: string) =>
    extension === 'cjs' ? `const ${names} = require('${from}')` : `import ${names} from '${from}'`
  return `${runner === 'node:test' ? load('{ test }', 'node:test') : ''}
${load('assert', 'node:assert')}
${load('{ connect, SamsaError }', 'samsa')}
${load('{ startSamsa }', 'samsa/testing')}

test('a record outlives its node', async () => {
  const samsa = await startSamsa({ topics: [{ name: 'orders', configs: { 'retention.ms': -1 } }] })
  const client = await connect({ bootstrap: samsa.grpcServers })
  await client.producer({ compression: 'lz4' }).send({ topic: 'orders', value: 'one' })
  await samsa.node(1).kill()
  await samsa.node(1).start()
  const [end] = await client.listOffsets('orders', 'latest')
  assert.strictEqual(end.offset, 1)
  await assert.rejects(connect({ bootstrap: 'no port' }), SamsaError)
  await client.close()
  await samsa[Symbol.asyncDispose]()
}${runner === 'vitest' ? ', 120000' : ''})
`
}

const typedProgram = `import { connect } from 'samsa'
import { type Samsa, startSamsa } from 'samsa/testing'

async function main() {
  await using samsa: Samsa = await startSamsa({ topics: ['orders'] })
  const urls: string[] = [samsa.amqpUrl, samsa.node(1).mqttUrl]
  // @ts-expect-error There is no such protocol.
  urls.push(samsa.smtpUrl)
  const client = await connect({ bootstrap: samsa.grpcServers })
  const { offset } = await client.producer().send({ topic: 'orders', value: urls.join() })
  console.log(offset.toFixed())
  await client.close()
}
void main()
`

/** Prints the modules that a worker thread has loaded when it says that it listens. */
const listModules = `const { parentPort } = require('node:worker_threads')
if (parentPort !== null) {
  const post = parentPort.postMessage.bind(parentPort)
  parentPort.postMessage = (message, ...rest) => {
    if (message.type === 'listening') console.error('loaded: ' + process.moduleLoadList)
    post(message, ...rest)
  }
}`

/** The bytes that the page has transferred so far, and its largest contentful paint time. */
const firstView = `new Promise((resolve) => {
  const sum = (total, { transferSize = 0 }) => total + transferSize
  new PerformanceObserver(async (painted) => {
    await document.fonts.ready
    const bytes = performance.getEntries().reduce(sum, 0)
    resolve({ bytes, ms: painted.getEntries().at(-1).startTime })
  }).observe({ type: 'largest-contentful-paint', buffered: true })
})`

function programIn(project: string, name: string): string {
  return join(project, 'node_modules/.bin', name)
}

/** Runs the project's `samsa dev` with the project's Node, until the test ends. */
async function startDev(
  project: string,
  nodeFlags: readonly string[] = [],
): Promise<{ node: SamsaProcess; port: number }> {
  const port = await freePort([5_000, 10_000, 20_000])
  const where = ['--port', `${port}`, '--data-dir', mkdtempSync(join(project, 'data-'))]
  const samsa = programIn(project, 'samsa')
  const node = new SamsaProcess(programIn(project, 'node'), ...nodeFlags, samsa, 'dev', ...where)
  onTestFinished(async () => void (await node.stop()))
  await node.ready()
  return { node, port }
}

/** Uses the commands, the console's files and @samsa/client, all with the project's Node. */
async function useInstalled(project: string, version: RegExp): Promise<void> {
  const nodePath = programIn(project, 'node')
  expect((await run(nodePath, ['--version'])).text).toMatch(version)
  const { node, port } = await startDev(project)
  const env = { SAMSA_BOOTSTRAP_SERVER: `127.0.0.1:${port}` }
  const samsa = programIn(project, 'samsa')
  await run(nodePath, [samsa, 'topic', 'create', 'greetings'], { env })
  await run(nodePath, [samsa, 'produce', '-t', 'greetings'], { env, input: 'hello\n' })
  const url = await consoleUrlOf(node)
  const textAt = async (path: string) => await (await fetch(new URL(path, url))).text()
  expect(await textAt('/app/main.js')).toContain('Cluster is healthy')
  expect(await textAt('/api/topics/greetings/records')).toContain('hello')
  writeFileSync(join(project, 'main.ts'), userProgram(port + 10_000))
  const compile = ['--noEmit', '--strict', '--module', 'nodenext', '--types', 'node', 'main.ts']
  await run(join(repositoryDir, 'node_modules/.bin/tsc'), compile, { cwd: project })
  const { stdout } = await run(nodePath, ['main.ts'], { cwd: project })
  expect(stdout.toString()).toBe('0 hello\n1 from the client\n')
}

function userProgram(grpcPort: number): string {
  return `import { connect, type ReceivedRecord, type SamsaClient } from '@samsa/client'

const client: SamsaClient = await connect({ bootstrap: '127.0.0.1:${grpcPort}' })
const producer = client.producer({ compression: 'lz4' })
const { offset } = await producer.send({ topic: 'greetings', value: 'from the client' })
const last: number = offset
const show = (record: ReceivedRecord) => console.log(record.offset, record.value?.toString())
for await (const record of client.reader({ topic: 'greetings', from: 'earliest' })) {
  show(record)
  if (record.offset === last) break
}
await client.close()
`
}

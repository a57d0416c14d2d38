// @samsa/client from its tarball where applications live: in a NestJS service under jest's default
// mode, in bundles without node_modules, and under each way in which TypeScript finds types.

import { join } from 'node:path'
import { connect } from '@samsa/client/client'
import { afterAll, beforeAll, expect, it } from 'vitest'
import {
  type ClientProject,
  installMs,
  startClientProject,
} from '../../support/conformance/client-package.ts'
import { run } from '../../support/conformance/processes.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { certificatePath } from '../../support/tls/certificates.ts'

const nest = ['@nestjs/common@11', '@nestjs/core@11', '@nestjs/testing@11', 'reflect-metadata@0.2']
const jest = ['jest@30', 'ts-jest@29', '@types/jest@30', 'typescript@5', '@types/node@26']

conformanceSuite('the package of the client', [], () => {
  let project: ClientProject
  beforeAll(async () => {
    project = await startClientProject([...nest, ...jest, 'rxjs@7', 'esbuild@0.25', 'webpack@5'])
    const client = await connect({ bootstrap: project.env.SAMSA_GRPC })
    for (const compression of ['lz4', 'snappy', 'zstd'] as const) {
      await client.producer({ compression }).send({ topic: 'packed', value: compression })
    }
    await client.close()
  }, installMs)
  afterAll(() => project?.close())

  it('serves a NestJS service under jest, with fake timers and dates', async () => {
    const compilerOptions = {
      module: 'commonjs',
      target: 'es2021',
      strict: true,
      skipLibCheck: true,
      experimentalDecorators: true,
      emitDecoratorMetadata: true,
    }
    const fakeTimers = { enableGlobally: true, now: Date.UTC(2001, 0) }
    project.write({
      'nest/tsconfig.json': JSON.stringify({ compilerOptions }),
      'nest/jest.config.json': JSON.stringify({ preset: 'ts-jest', fakeTimers, testTimeout: 60e3 }),
      'nest/mails.test.ts': nestTest,
    })
    const text = await project.npx('jest', '--config', 'nest/jest.config.json', '--no-cache')
    expect(text).toMatch(/Tests: +1 passed/)
    expect(text).not.toMatch(/did not exit/)
  })

  it.each([
    ['esbuild', 'cjs'],
    ['esbuild', 'esm'],
    ['webpack', 'cjs'],
  ])('works in a bundle by %s, as %s', async (bundler, format) => {
    const name = `${bundler}.${format === 'esm' ? 'mjs' : 'cjs'}`
    const path = join(project.deployed, name)
    project.write({ 'main.mjs': bundledProgram, 'webpack.cjs': webpackBuild })
    const options = ['--bundle', '--platform=node', `--format=${format}`, '--log-level=warning']
    const warnings =
      bundler === 'esbuild'
        ? await project.npx('esbuild', 'main.mjs', ...options, `--outfile=${path}`)
        : (await run(process.execPath, ['webpack.cjs', project.deployed], { cwd: project.app }))
            .text
    expect(warnings).toMatch(/^(webpack compiled successfully)?$/)
    const { text } = await run(process.execPath, [path, name], { env: project.env })
    expect(text).toMatch(/^job 17\nlz4\nsnappy\nzstd\n.*Use 'zstd' or 'gzip'.*\n$/)
  })

  it.each([
    ['node10', 'commonjs', 'ts'],
    ['node16', 'node16', 'mts'],
    ['bundler', 'preserve', 'ts'],
  ])('has types with moduleResolution %s', async (resolution, module, extension) => {
    project.write({ [`typed.${extension}`]: typedApp })
    const options = ['--noEmit', '--strict', '--target', 'es2020', '--types', 'node']
    // The declarations themselves are checked once, which takes most of the time.
    if (resolution !== 'node10') options.push('--skipLibCheck')
    const resolving = ['--module', module, '--moduleResolution', resolution]
    expect(await project.npx('tsc', ...options, ...resolving, `typed.${extension}`)).toBe('')
  })

  it("takes the credentials of the application's own grpc-js", async () => {
    project.write({ 'credentials.cjs': credentialsProgram })
    const args = ['credentials.cjs', certificatePath('ca'), certificatePath('server')]
    const { text } = await run(process.execPath, args, { cwd: project.app })
    expect(text).toMatch(/^UNSUPPORTED_VERSION/)
  })
})

const nestTest = `import { connect, type Job, SamsaClient, SamsaError } from '@samsa/client'
import { Injectable } from '@nestjs/common'
import { Test } from '@nestjs/testing'

@Injectable()
class Mails {
  constructor(private readonly client: SamsaClient) {}
  queue = () => this.client.queue<string>('mails')
  onModuleDestroy = () => this.client.close({ timeout: 5000 })
}

it('runs jobs while no time passes', async () => {
  const useFactory = () => connect({ bootstrap: process.env.SAMSA_GRPC! })
  const providers = [Mails, { provide: SamsaClient, useFactory }]
  const module = await Test.createTestingModule({ providers }).compile()
  const queue = await module.get(Mails).queue()
  await queue.add('fresh', { ttl: 600_000 })
  await queue.add(undefined, 'retried', { id: 'a', delay: new Date() })
  const done: string[] = []
  await new Promise((resolve) => {
    const handler = ({ data, attempt }: Job<string>) => {
      if (data === 'retried' && attempt === 1) throw new Error('later')
      if (done.push(data) === 2) resolve(null)
    }
    queue.work(handler, { backoff: 10 })
  })
  expect([done, new Date().getUTCFullYear(), jest.getTimerCount()]).toEqual([
    ['fresh', 'retried'],
    2001,
    0,
  ])
  await expect(queue.add('', { priority: 10 })).rejects.toBeInstanceOf(SamsaError)
  await module.close()
})
`

const bundledProgram = `import { connect } from '@samsa/client'

connect({ bootstrap: process.env.SAMSA_GRPC }).then(async (client) => {
  const queue = await client.queue(process.argv[2])
  await queue.add(17)
  console.log('job', (await new Promise((resolve) => queue.work(resolve))).data)
  for await (const { value } of client.reader({ topic: 'packed', until: () => 3 })) {
    console.log(String(value))
  }
  await client.producer({ compression: 'gzip' }).send({ topic: 'own', value: '' })
  try {
    client.producer({ compression: 'lz4' })
  } catch (error) {
    console.log(error.message)
  }
  await client.close()
})
`

const webpackBuild = `const output = { path: process.argv[2], filename: 'webpack.cjs' }
const optimization = { minimize: false }
const config = { mode: 'production', target: 'node', entry: './main.mjs', output, optimization }
require('webpack')(config, (error, stats) => {
  process.stdout.write(String(error ?? stats.toString('errors-warnings')))
})
`

const typedApp = `import { AddBulkError, connect, SamsaError, type WorkRecord } from '@samsa/client'

export async function main(record: WorkRecord): Promise<number> {
  const queue = await (await connect({ bootstrap: 'localhost:19092' })).queue<number>('numbers')
  // @ts-expect-error The data is a number.
  await queue.add('one')
  await queue.addBulk([{ data: 1 }]).catch((error: unknown) => {
    if (error instanceof AddBulkError) console.log(error.results[0].status)
    if (error instanceof SamsaError) console.log(error.code.length)
  })
  return record.offset
}
`

/** A server without services answers only after a handshake with these credentials. */
const credentialsProgram = `const grpc = require('@grpc/grpc-js')
const [ca, pem] = process.argv.slice(2).map((path) => require('fs').readFileSync(path))
const server = new grpc.Server()
const keys = grpc.ServerCredentials.createSsl(null, [{ private_key: pem, cert_chain: pem }])
server.bindAsync('localhost:0', keys, async (_, port) => {
  const options = { bootstrap: 'localhost:' + port, credentials: grpc.credentials.createSsl(ca) }
  console.log((await require('@samsa/client').connect(options).catch((error) => error)).message)
  server.forceShutdown()
})
`

// Runs long-lived clients in four languages (librdkafka from Python, kafkajs, franz-go and Java)
// on the same topics, and checks what they wrote and read.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { javaArguments } from '../conformance/java.ts'
import { run } from '../conformance/processes.ts'
import { readWithSamsa, samsa } from '../conformance/samsa-cli.ts'
import { nodePath } from '../conformance/samsa-server.ts'
import {
  goModuleDir,
  kafkaLibsDir,
  pythonPath,
  pythonScriptsDir,
  repositoryDir,
} from '../conformance/target.ts'
import { waitFor } from '../conformance/wait.ts'
import { type Entry, EverydayClient } from './everyday-client.ts'
import { faultsOfCompacted, faultsOfPlain, newestOfEachKey, unread } from './judge.ts'

/** The topics that the clients write and read. */
export const topics = {
  /** Keeps all records. */
  plain: 'orders',
  /** Keeps the newest record of each key. */
  compacted: 'state',
  /** May be deleted and recreated, and may lose records sent meanwhile. */
  recreated: 'drafts',
}
export const topicNames = Object.values(topics)

const progressTimeoutMs = 120_000
/** Records that each client must write and read per topic to count as alive. */
const progressRecords = 20
/** A small heap and only the first JIT tier, because it runs alongside the nodes for minutes. */
const javaFlags = ['-Xms16m', '-Xmx96m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1']

export class EverydayClients {
  readonly #all: readonly EverydayClient[]
  readonly #bootstrap: string
  readonly #buildDir: string

  private constructor(all: readonly EverydayClient[], bootstrap: string, buildDir: string) {
    this.#all = all
    this.#bootstrap = bootstrap
    this.#buildDir = buildDir
  }

  static async start(bootstrap: string): Promise<EverydayClients> {
    const buildDir = mkdtempSync(join(tmpdir(), 'everyday-'))
    const go = join(buildDir, 'everyday')
    const javaSource = join(repositoryDir, 'test/java/everyday/Everyday.java')
    await Promise.all([
      run('go', ['build', '-o', go, './everyday'], { cwd: goModuleDir, timeoutMs: 300_000 }),
      run('javac', ['-cp', join(kafkaLibsDir, '*'), '-d', buildDir, javaSource]),
    ])
    const java = javaArguments('Everyday', [], { flags: javaFlags, logLevel: 'info' })
    const classPath = java.indexOf('-cp') + 1
    // Append after the jars: the JVM's class archive needs a class path that starts with them.
    java[classPath] = `${java[classPath]}:${buildDir}`
    const commands: Record<string, readonly string[]> = {
      librdkafka: [pythonPath, join(pythonScriptsDir, 'everyday.py')],
      kafkajs: [nodePath, join(repositoryDir, 'test/support/month/kafkajs-everyday.ts')],
      'franz-go': [go],
      java: ['java', ...java],
    }
    const all = Object.entries(commands).map(
      ([name, command]) => new EverydayClient(name, [...command, bootstrap, name, ...topicNames]),
    )
    return new EverydayClients(all, bootstrap, buildDir)
  }

  /** Resolves once every client has written to every topic again, and read from it. */
  async goOn(): Promise<void> {
    await Promise.all(this.#all.map((client) => goesOn(client, this.#bootstrap)))
  }

  /** Stops the writers and reports lost, duplicate, reordered and unread records. */
  async faults(): Promise<string[]> {
    await Promise.all(this.#all.map((client) => client.stopWriting()))
    const log = await readWithSamsa(this.#bootstrap, topics.plain)
    const newest = await readWithSamsa(this.#bootstrap, topics.compacted)
    const faults = this.#all.flatMap((client) =>
      [
        ...faultsOfPlain(topics.plain, log, client),
        ...faultsOfCompacted(topics.compacted, newest, client),
      ].map((fault) => `${client.name}: ${fault}`),
    )
    for (const topic of topicNames) faults.push(...(await this.#unreadOf(topic)))
    return faults
  }

  async #unreadOf(topic: string): Promise<string[]> {
    const all = await readWithSamsa(this.#bootstrap, topic)
    const log = topic === topics.compacted ? newestOfEachKey(all) : all
    const left = () =>
      this.#all.flatMap((client) => {
        const [first, ...others] = unread(topic, log, client)
        if (first === undefined) return []
        const place = `${topic}-${first.partition} at ${first.offset}`
        return [`${client.name}: has not read ${place}, and ${others.length} more`]
      })
    const options = { what: 'all to be read', timeoutMs: progressTimeoutMs, everyMs: 500 }
    await waitFor(() => left().length === 0, options).catch(() => undefined)
    return left()
  }

  /** Closes the clients cleanly, as on a normal program exit. */
  async end(): Promise<void> {
    await Promise.all(this.#all.map((client) => client.end()))
  }

  close(): void {
    for (const client of this.#all) client.kill()
    rmSync(this.#buildDir, { recursive: true, force: true })
  }
}

async function goesOn(client: EverydayClient, bootstrap: string): Promise<void> {
  const begun = { written: client.acknowledged.length, read: client.read.length }
  const counts = () =>
    topicNames.map((topic) => ({
      topic,
      written: countOf(topic, client.acknowledged, begun.written),
      read: countOf(topic, client.read, begun.read),
    }))
  const isAlive = () => {
    client.check()
    return counts().every(({ written, read }) => Math.min(written, read) >= progressRecords)
  }
  const options = { what: 'progress', timeoutMs: progressTimeoutMs }
  await waitFor(isAlive, options).catch(async (cause: unknown) => {
    const seen = counts().map(({ topic, written, read }) => `${topic} ${written} and ${read}`)
    const said = [...client.warnings, ...client.givenUp.map(({ reason }) => reason)].slice(-5)
    const text =
      `${client.name} stands: wrote and read ${seen.join(', ')}; said ${said.join(', ')}\n` +
      `${await describeGroup(client, bootstrap)}\n${client.stderr}`
    throw new Error(text, { cause })
  })
}

/** The broker's view of a stalled client, which is gone once the cluster is closed. */
async function describeGroup({ name }: EverydayClient, bootstrap: string): Promise<string> {
  const args = ['group', 'describe', `${name}-group`, '--bootstrap-server', bootstrap]
  return await samsa(args, { allowFailure: true }).then(({ text }) => text, String)
}

function countOf(topic: string, entries: readonly Entry[], from: number): number {
  return entries.slice(from).filter((one) => one.topic === topic).length
}

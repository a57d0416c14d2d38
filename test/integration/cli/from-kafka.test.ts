// Real nodes with what users of Kafka have: the quorum settings of its shipped files, the variables
// of its images, and examples/compose.yaml with a loopback address in place of each container.

import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loadYaml } from '@kubernetes/client-node'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { SamsaProcess } from '../../support/cli/samsa-process.ts'
import { freePort } from '../../support/conformance/ports.ts'

type Env = Readonly<Record<string, string | number>>

const patiently = { timeout: 60_000 }
const started: SamsaProcess[] = []
let folder = ''
let port = 0

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'samsa-from-kafka-'))
  port = await freePort([1, 2, 3, 4, 5])
})

afterEach(async () => {
  await Promise.all(started.splice(0).map((node) => node.stop('SIGKILL')))
  rmSync(folder, { recursive: true })
})

function start(name: string, env: Env, ...args: string[]): SamsaProcess {
  const all = Object.entries({ ...env, KAFKA_LOG_DIRS: join(folder, name) })
  const command = [process.execPath, 'cli/from-source.js', 'node', ...args]
  const node = new SamsaProcess('env', ...all.map((pair) => pair.join('=')), ...command)
  started.push(node)
  return node
}

const allReady = () => Promise.all(started.map((node) => node.ready()))

async function roundTrip(at: number | string, copies: number): Promise<string> {
  const inSync = ['--replication-factor', `${copies}`, '--config', `min.insync.replicas=${copies}`]
  await samsaOutput(at, ['topic', 'create', 't', ...inSync])
  await samsaOutput(at, ['produce', 't'], { input: 'hello\n' })
  return await samsaOutput(at, ['consume', 't', '-e'])
}

/** Node n has the ports 2n for clients and 2n + 1 for its controller, above the first. */
function shipped(id: number, roles: string): Env {
  const listeners = (host: string) => [
    ...(roles.includes('broker') ? [`PLAINTEXT://localhost:${port + 2 * id}`] : []),
    ...(roles.includes('controller') ? [`CONTROLLER://${host}:${port + 2 * id + 1}`] : []),
  ]
  return {
    KAFKA_NODE_ID: id,
    KAFKA_PROCESS_ROLES: roles,
    KAFKA_LISTENERS: listeners('').join(),
    KAFKA_ADVERTISED_LISTENERS: listeners('localhost').join(),
    KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: `localhost:${port + 1}`,
  }
}

/** Resolves YAML's merge key, which Compose knows and this parser does not. */
function merged({ '<<': base, ...own }: Readonly<Record<string, unknown>>): object {
  return base === undefined ? own : { ...merged(base as Env), ...own }
}

describe('a node that is set up as for Kafka', { timeout: 180_000 }, () => {
  it('needs only its advertised listener, as under Testcontainers', async () => {
    await start('one', { KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://localhost:${port}` }).ready()
    expect(await roundTrip(port, 1)).toBe('hello\n')
  })

  it('replicates with a broker that joins it, also after a restart', async () => {
    const first = start('server', shipped(0, 'broker,controller'))
    start('broker', shipped(1, 'broker'))
    await allReady()
    const at = `localhost:${port}`
    expect(await roundTrip(at, 2)).toBe('hello\n')
    await first.stop()
    await start('server', shipped(0, 'broker,controller')).ready()
    await samsaOutput(at, ['produce', 't'], { input: 'again\n' })
    expect(await samsaOutput(at, ['consume', 't', '-e'])).toBe('hello\nagain\n')
  })

  it('keeps to its CLUSTER_ID, and does not take a new cluster for the old one', async () => {
    const as = (id: number, roles: string, CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qk') => ({
      ...shipped(id, roles),
      CLUSTER_ID,
    })
    const refusal = async (node: SamsaProcess) => `${await node.ended} ${node.stderr}`
    const controller = start('controller', as(0, 'controller'))
    const broker = start('broker', as(1, 'broker'))
    await allReady()
    await roundTrip(`localhost:${port + 2}`, 1)
    await broker.stop()
    for (const disk of ['broker', 'empty']) {
      expect(await refusal(start(disk, as(1, 'broker', 'other')))).toMatch(/^2 .*belong to MkU3/s)
    }
    const again = start('broker', as(1, 'broker'))
    await again.ready()
    await again.stop()
    await controller.stop()
    await start('new-disk', as(0, 'controller')).ready()
    expect(await refusal(start('broker', as(1, 'broker')))).toMatch(/^2 .*lost their disks/s)
  })

  it('founds no cluster while a broker remembers one, and a running broker joins no other', async () => {
    const as = (id: number, roles: string) => ({ ...shipped(id, roles), CLUSTER_ID: 'same' })
    const says = (node: SamsaProcess, text: string) =>
      expect.poll(() => node.stderr, patiently).toContain(text)
    const first = start('controller', as(0, 'controller'))
    const broker = start('broker', as(1, 'broker'))
    await allReady()
    await roundTrip(`localhost:${port + 2}`, 1)
    await first.stop('SIGKILL')
    const second = start('new-disk', as(0, 'controller'))
    await says(second, 'because node 1 remembers one')
    await second.stop('SIGKILL')

    broker.child.kill('SIGSTOP')
    const third = start('new-disk', as(0, 'controller'))
    await third.ready()
    broker.child.kill('SIGCONT')
    await says(third, 'the node has data of another cluster')
    expect(readdirSync(join(folder, 'broker'))).toContain('t-0')
  })

  it('returns to a quorum that it has founded alone, whose voters join no other', async () => {
    const controller = (id: number, disk = `disk-${id}`) =>
      start(disk, {
        ...shipped(id, 'controller'),
        CLUSTER_ID: 'same',
        KAFKA_CONTROLLER_QUORUM_AUTO_JOIN_ENABLE: String(id > 0),
      })
    const says = (node: SamsaProcess, text: RegExp) =>
      expect.poll(() => node.stderr, patiently).toMatch(text)
    const [first, ...others] = [controller(0), controller(1), controller(2)]
    for (const node of others) await says(node, /"voters":\[[^,\]]+,[^,\]]+,[^,\]]+\]/)
    await first.stop()
    const replaced = controller(0, 'new-disk')
    await says(replaced, /waits to be added.*"leaderId":[12]/s)

    await Promise.all([replaced, ...others].map((node) => node.stop('SIGKILL')))
    await controller(0, 'third-disk').ready()
    await says(controller(1), /the node has data of another cluster/)
  })

  it('founds one cluster with the initial controllers, and none on a lost disk', async () => {
    const initial = [0, 1, 2].map((id) => `${id}@localhost:${port + 2 * id + 1}`).join()
    const controller = (id: number, disk = `disk-${id}`) =>
      start(disk, shipped(id, 'controller'), '--initial-controllers', initial)
    const idOf = (node: SamsaProcess) => /"clusterId":"(.+?)"/.exec(node.stderr)?.[1]
    const [first, second, third] = [controller(0), controller(1), controller(2)]
    await allReady()
    for (const node of [second, third]) {
      await expect
        .poll(() => node.stderr, patiently)
        .toMatch(/"voters":\[[^,\]]+,[^,\]]+,[^,\]]+\]/)
    }
    await first.stop()
    const replaced = controller(0, 'new-disk')
    await expect.poll(() => idOf(replaced), patiently).toBeDefined()
    expect(idOf(replaced)).toBe(idOf(first))
    expect(replaced.stderr).toContain('waits to be added')
  })

  it.each([
    ['one', 1],
    ['three', 3],
  ])('runs with the profile %s of examples/compose.yaml', async (profile, count) => {
    type Compose = { services: Record<string, { profiles: string[]; environment: Env }> }
    const { services } = loadYaml<Compose>(readFileSync('examples/compose.yaml', 'utf8'))
    const hostOf = (name: string) => `127.0.0.${Object.keys(services).indexOf(name) + 2}`
    const offsets: Readonly<Record<string, number>> = { ':29092': 0, ':9093': 1 }
    const chosen = Object.entries(services).filter(([, one]) => one.profiles.includes(profile))
    for (const [name, { environment }] of chosen) {
      const local = JSON.stringify(merged(environment))
        .replaceAll('://:', `://${name}:`)
        .replace(/samsa(-\d)?(?=:)/g, hostOf)
        .replace(/:\d{4,5}/g, (given) => `:${port + (offsets[given] ?? 2)}`)
      start(name, JSON.parse(local) as Env)
    }
    await allReady()
    expect(await roundTrip(`${hostOf(chosen[0]?.[0] ?? '')}:${port}`, count)).toBe('hello\n')
  })
})

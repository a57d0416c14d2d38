// RabbitMQ itself, as one node or a cluster on loopback: the scenarios are checked against it, and
// the bench compares with it.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { installed, isInstalled } from '../conformance/installed.ts'
import { freePort } from '../conformance/ports.ts'
import { propertiesText } from '../conformance/server.ts'
import { ServerProcess } from '../conformance/server-process.ts'
import type { Broker } from './broker.ts'

const host = '127.0.0.1'
/** From the port of a node. Erlang's port mapper has the port before the first node's. */
const offsets = { amqp: 0, stomp: 10, webStomp: 20, management: 30, erlang: 40 }
const plugins = ['management', 'stomp', 'web_stomp', 'consistent_hash_exchange']
const readyTimeoutMs = 280_000

export interface RabbitMq extends Broker {
  /** With this, rabbitmqctl and rabbitmq-plugins reach the first node. */
  readonly commandEnv: Readonly<Record<string, string>>
}

/** Saves processor time where neither speed nor figures matter. */
const frugal = {
  env: { RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: '+S 1:1 +SDcpu 1:1 +SDio 2' },
  settings: { 'management_agent.disable_metrics_collector': 'true', 'log.file.level': 'critical' },
}

export async function startRabbitMq(count: number, { isFrugal = false } = {}): Promise<RabbitMq> {
  if (!isInstalled('rabbitmq')) throw new Error('RabbitMQ is missing: npm run setup -- rabbit')
  const ids = Array.from({ length: count }, (_, index) => index + 1)
  const base = await freePort(ids.flatMap((id) => Object.values(offsets).map((at) => at + id)))
  const dir = mkdtempSync(join(tmpdir(), 'rabbitmq-'))
  const env = {
    PATH: `${installed('rabbitmq', 'bin')}:${process.env.PATH}`,
    HOME: dir,
    ERL_EPMD_ADDRESS: host,
    ERL_EPMD_PORT: String(base),
    // On a busy machine, schedulers that spin and yield get almost no time.
    RABBITMQ_CTL_ERL_ARGS: '+S 1 +sbwt none +sbwtdcpu none +sbwtdio none',
    ...(isFrugal && frugal.env),
  }
  // Otherwise the first node starts the port mapper as a daemon, which outlives it.
  const processes = [new ServerProcess('epmd', [], join(dir, 'epmd.log'), env)]
  const close = async () => {
    for (const one of processes.toReversed()) await one.kill9()
    rmSync(dir, { recursive: true, force: true })
  }
  try {
    const nodes = []
    let commandEnv = env
    for (const id of ids) {
      const port = base + id
      const more = isFrugal ? frugal.settings : {}
      const own = { ...env, ...configure(join(dir, String(id)), { id, port }, more) }
      const server = new ServerProcess('rabbitmq-server', [], join(dir, `${id}.log`), own)
      processes.push(server)
      if (id === 1) commandEnv = own
      const isReady = () => /completed with \d+ plugins/.test(server.stdout)
      await server.ready(isReady, { what: `RabbitMQ's node ${id}`, timeoutMs: readyTimeoutMs })
      nodes.push({
        amqp: `${host}:${port}`,
        stomp: `${host}:${port + offsets.stomp}`,
        management: `${host}:${port + offsets.management}`,
        stompWebSocketUrl: `ws://${host}:${port + offsets.webStomp}/ws`,
        pid: server.pid,
      })
    }
    return { nodes, commandEnv, close }
  } catch (error) {
    await close()
    throw error
  }
}

/** Writes the files of a node, and returns its environment. */
function configure(dir: string, { id, port }: { id: number; port: number }, more: object) {
  const settings = {
    ...more,
    'listeners.tcp.1': `${host}:${port}`,
    'stomp.listeners.tcp.1': `${host}:${port + offsets.stomp}`,
    'web_stomp.tcp.ip': host,
    'web_stomp.tcp.port': String(port + offsets.webStomp),
    'management.tcp.ip': host,
    'management.tcp.port': String(port + offsets.management),
    'distribution.listener.interface': host,
    'cluster_formation.peer_discovery_backend': 'classic_config',
    'cluster_formation.classic_config.nodes.1': 'node1@localhost',
    [`cluster_formation.classic_config.nodes.${id}`]: `node${id}@localhost`,
  }
  mkdirSync(dir)
  writeFileSync(join(dir, 'rabbitmq.conf'), propertiesText(settings))
  writeFileSync(join(dir, 'plugins'), `[${plugins.map((name) => `rabbitmq_${name}`).join()}].`)
  return {
    // The start script then becomes the server, so that its pid can be measured and killed.
    RUNNING_UNDER_SYSTEMD: 'true',
    RABBITMQ_NODENAME: `node${id}@localhost`,
    RABBITMQ_DIST_PORT: String(port + offsets.erlang),
    RABBITMQ_CONFIG_FILE: join(dir, 'rabbitmq.conf'),
    RABBITMQ_ENABLED_PLUGINS_FILE: join(dir, 'plugins'),
    RABBITMQ_MNESIA_BASE: join(dir, 'data'),
    RABBITMQ_LOG_BASE: join(dir, 'log'),
  }
}

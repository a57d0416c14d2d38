// The listeners of `samsa dev` for other protocols than Kafka's: their options and ports.

import { type Io, write } from '../command/io.ts'
import { integer, type OptionTable } from '../command/options.ts'
import { portsOfNodes } from './dev-ports.ts'
import type { DevListener, ListenerProtocol } from './dev-properties.ts'
import type { AddressRow } from './dev-terminal.ts'

interface Protocol {
  /** In the table of addresses. */
  readonly name: string
  readonly title: string
  /** Null: clients are given the addresses of all nodes instead of a URL. */
  readonly scheme: string | null
  readonly port: number
  /** Without a bucket, it is opened only if its port is given. */
  readonly needsBucket?: true
}

const table: Record<ListenerProtocol, Protocol> = {
  amqp: { name: 'AMQP (RabbitMQ)', title: 'AMQP', scheme: 'amqp', port: 5672 },
  management: {
    name: 'Management API',
    title: "RabbitMQ's management API",
    scheme: 'http',
    port: 15_672,
  },
  stomp: { name: 'STOMP', title: 'STOMP', scheme: 'stomp', port: 61_613 },
  mqtt: { name: 'MQTT', title: 'MQTT', scheme: 'mqtt', port: 1883 },
  rocketmq: { name: 'RocketMQ', title: "RocketMQ's clients", scheme: null, port: 9876 },
  registry: { name: 'Schema registry', title: 'the schema registry', scheme: 'http', port: 8081 },
  rest: { name: 'HTTP API', title: 'the HTTP API', scheme: 'http', port: 8082 },
  catalog: {
    name: 'Iceberg catalog',
    title: 'the Iceberg catalog',
    scheme: 'http',
    port: 8181,
    needsBucket: true,
  },
}
const protocols = Object.keys(table) as ListenerProtocol[]

export function portOptions(max: number) {
  const options: OptionTable = Object.fromEntries(
    protocols.map((protocol) => {
      const { title, port, needsBucket } = table[protocol]
      const when = needsBucket ? ' with a bucket' : ''
      const help = `The same for ${title}; 0 for none. (default: ${port}${when})`
      return [`${protocol}Port`, integer('PORT', help, { max })]
    }),
  )
  return options as Record<`${ListenerProtocol}Port`, ReturnType<typeof integer>>
}

export interface DesiredListeners {
  readonly options: Partial<Record<`${ListenerProtocol}Port`, number | undefined>>
  /** Not with another Kafka port: that is a second cluster, or one of a test. */
  readonly takesDefaults: boolean
  readonly hasBucket: boolean
  readonly host: string
  readonly nodes: number
}

/** Throws if a given port is taken; a default that is taken is passed over. */
export async function chooseListeners(
  { options, takesDefaults, hasBucket, host, nodes }: DesiredListeners,
  io: Pick<Io, 'stderr'>,
): Promise<DevListener[]> {
  const { refuseTakenPorts } = await import('./node-ports.ts')
  const chosen: DevListener[] = []
  for (const protocol of protocols) {
    const configured = options[`${protocol}Port`]
    const isDefault = takesDefaults && (hasBucket || !table[protocol].needsBucket)
    const port = configured ?? (isDefault ? table[protocol].port : 0)
    if (port === 0) continue
    // All are checked again, because a neighbour moves the ports of their further nodes.
    const all = [...chosen, { protocol, port }]
    const uses = all.flatMap((one) => {
      const setting = table[one.protocol].title
      return portsOfNodes(one, all, nodes).map((port) => ({ host, port, setting }))
    })
    try {
      await refuseTakenPorts(uses, `choose another --${protocol}-port`)
      chosen.push({ protocol, port })
    } catch (error) {
      if (configured !== undefined) throw error
      await write(io.stderr, `samsa: no ${protocol} listener: ${(error as Error).message}\n`)
    }
  }
  return chosen
}

interface Nodes {
  readonly host: string
  /** Numbered from 1. */
  readonly ids: readonly number[]
  readonly listeners: readonly DevListener[]
}

export function listenerLine(nodes: Nodes, listener: DevListener): string {
  return `${listener.protocol}: ${listenerAddress(nodes, listener)}\n`
}

export function listenerRow(nodes: Nodes, listener: DevListener): AddressRow {
  return [table[listener.protocol].name, listenerAddress(nodes, listener)]
}

/** As clients take it. A URL leads to the first of the nodes. */
export function listenerAddress({ host, ids, listeners }: Nodes, listener: DevListener): string {
  const { protocol } = listener
  const { scheme } = table[protocol]
  const addresses = ids.map((id) => `${host}:${portsOfNodes(listener, listeners, id).at(-1)}`)
  if (scheme === null) return addresses.join(';')
  const logIn = ['amqp', 'management', 'stomp'].includes(protocol) ? 'guest:guest@' : ''
  return `${scheme}://${logIn}${addresses[0]}`
}

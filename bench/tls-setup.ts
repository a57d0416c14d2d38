// TLS for clients and between nodes: the settings of both systems, and how clients connect. Each
// node keeps its plaintext listener, which carries no load.

import { join } from 'node:path'
import { brokerIdsOf } from '@samsa/proto/node-brokers'
import { certificatePath } from '../test/support/tls/certificates.ts'
import { Authority, NodeFiles } from '../test/support/tls/node-certificates.ts'

const host = '127.0.0.1'
/** Distance from a node's plaintext port to its TLS port. */
const tlsPortStep = 5

export interface ClientAccess {
  port: number
  /** The authority that clients trust; plaintext if absent. */
  caFile?: string | undefined
}

export function clientAccess(plainPort: number, hasTls: boolean): ClientAccess {
  if (!hasTls) return { port: plainPort }
  return { port: plainPort + tlsPortStep, caFile: certificatePath('ca') }
}

/** Adds a TLS listener to a node's properties, and makes its controller listener use TLS. */
export function withTls(properties: string, plainPort: number, more: readonly string[]): string {
  const listener = `SSL://${host}:${plainPort + tlsPortStep}`
  const lines = [
    properties.replace(/^(?:advertised\.)?listeners=.*$/gm, `$&,${listener}`),
    'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:SSL',
    'ssl.keystore.type=PEM',
    `ssl.keystore.location=${certificatePath('server')}`,
    ...more,
  ]
  return `${lines.join('\n')}\n`
}

/** Kafka's followers fetch as clients do. */
export const kafkaNodeSettings = [
  'inter.broker.listener.name=SSL',
  'ssl.truststore.type=PEM',
  `ssl.truststore.location=${certificatePath('ca')}`,
]

/** Samsa's nodes need an authority of their own. Writes their keys; the settings of each node. */
export async function samsaNodeSettings(
  dir: string,
  ids: readonly number[],
  brokers = 1,
): Promise<string[][]> {
  const authority = await Authority.make('nodes')
  return await Promise.all(
    ids.map(async (id) => {
      const name = `samsa-node-${id}`
      const names = brokerIdsOf(id, brokers).map((one) => `samsa-node-${one}`)
      const files = new NodeFiles(join(dir, `keys-${id}`))
      files.show(await authority.sign(name, [...names, host]))
      files.trust(authority)
      return Object.entries(files.configsOf('CONTROLLER')).map((entry) => entry.join('='))
    }),
  )
}

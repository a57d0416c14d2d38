// The clients of a cluster that has the listeners of ../regions.ts, and SASL for log-ins.

import { connect } from 'amqplib'
import { connectAsync, type IClientOptions } from 'mqtt'
import { samsaOutput } from '../cli/run-cli.ts'
import { kafkaJs } from '../conformance/kafkajs-client.ts'
import { managementAt } from '../management.ts'
import type { TestNode } from '../node.ts'
import { registryAt } from '../registry-nodes.ts'

export type Region = Pick<TestNode, 'port' | 'portOf'>

export function clientsOf(region: Region) {
  const at = (listener: string) => `127.0.0.1:${region.portOf(listener)}`
  return {
    at,
    samsa: (...words: string[]) => samsaOutput(region.port, words),
    kafka: kafkaJs(`127.0.0.1:${region.port}`),
    manage: managementAt(() => region.portOf('MANAGEMENT')),
    registry: registryAt(() => region.portOf('REGISTRY')),
    mqtt: (options: IClientOptions = {}) => connectAsync(`mqtt://${at('MQTT')}`, options),
    amqp: (vhost: string, logIn = 'guest:guest') =>
      connect(`amqp://${logIn}@${at('AMQP')}/${encodeURIComponent(vhost)}`),
  }
}

/** For the answers of HTTP APIs. */
export async function accepted<T extends { status: number }>(asking: Promise<T>): Promise<T> {
  const response = await asking
  if (response.status >= 300) throw new Error(JSON.stringify(response))
  return response
}

export const passwordOf = (user: string) => `of-${Buffer.from(user).toString('hex')}`

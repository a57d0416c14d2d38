// A node with an authorizer and a listener for each protocol, and clients that log in there. The
// listener PLAINTEXT is the administrator's. All users have the password `pw`.

import { once } from 'node:events'
import { request } from 'node:http'
import amqp from 'amqplib'
import { connectAsync, type IClientOptions } from 'mqtt'
import { onTestFinished } from 'vitest'
import { samsaOutput } from './cli/run-cli.ts'
import { amqpUrl } from './messaging-nodes.ts'
import { startTestNode, type TestNodeOptions } from './node.ts'

const protocols = ['AMQP', 'STOMP', 'MQTT', 'MANAGEMENT', 'REGISTRY']
const secured = ['KAFKA', ...protocols]

export type UsersNode = Awaited<ReturnType<typeof startUsersNode>>

export async function startUsersNode(overrides: string[] = [], options: TestNodeOptions = {}) {
  const listeners = ['PLAINTEXT', ...secured].map((name) => `${name}://127.0.0.1:0`)
  const securities = secured.map((name) => `${name}:SASL_PLAINTEXT`)
  const spoken = protocols.map((name) => `${name}:${name.toLowerCase()}`)
  const node = await startTestNode(
    [
      `listeners=${listeners.join()}`,
      `listener.security.protocol.map=PLAINTEXT:PLAINTEXT,${securities.join()}`,
      `samsa.listener.protocol.map=${spoken.join()}`,
      'sasl.enabled.mechanisms=SCRAM-SHA-256',
      'connection.failed.authentication.delay.ms=1',
      'share.coordinator.state.topic.num.partitions=1',
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users=User:ANONYMOUS;User:root',
      ...overrides,
    ],
    options,
  )
  const samsa = (line: string, input = '') => samsaOutput(node.port, line.split(' '), { input })
  return {
    node,
    samsa,
    async addUsers(...names: string[]) {
      for (const name of names) await samsa(`user add ${name} --mechanism SCRAM-SHA-256`, 'pw\n')
    },
    async amqp(user: string) {
      const connection = await amqp.connect(amqpUrl(node.portOf('AMQP'), `${user}:pw`))
      const closed = new Promise<unknown>((resolve) => connection.on('close', resolve))
      connection.on('error', () => {})
      onTestFinished(() => connection.close().catch(() => {}))
      return { connection, closed }
    },
    async mqtt(user: string | null, given: IClientOptions = {}) {
      const logIn = user === null ? {} : { username: user, password: 'pw' }
      const all = { protocolVersion: 5, reconnectPeriod: 0, ...logIn, ...given } as const
      const client = await connectAsync(`mqtt://127.0.0.1:${node.portOf('MQTT')}`, all, false)
      onTestFinished(() => client.endAsync(true))
      return client.on('error', () => {})
    },
    /** Begins a request, whose body is up to the test. The status is 0 if the connection breaks. */
    upload(listener: string, user: string, route: string, headers = {}) {
      const [method, path] = route.split(' ')
      const at = { host: '127.0.0.1', port: node.portOf(listener), agent: false }
      const sent = request({ ...at, method, path, headers, auth: `${user}:pw` })
      onTestFinished(() => void sent.destroy())
      const answered = once(
        sent.on('error', () => {}),
        'response',
      )
      return {
        sent,
        status: answered.then(
          ([{ statusCode }]): number => statusCode,
          () => 0,
        ),
      }
    },
  }
}

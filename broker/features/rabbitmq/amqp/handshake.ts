// The start of a connection: what the server says of itself, the log-in, and the agreed limits.

import { decodeTable } from '@samsa/proto/amqp/field-table'
import { tableFromJson, textOf } from '@samsa/proto/amqp/field-values'
import { frameBytesMax, frameBytesMin } from '@samsa/proto/amqp/limits'
import type { Method, MethodInput } from '@samsa/proto/amqp/methods'
import { AmqpWriter } from '@samsa/proto/amqp/writer'
import type { LogInOutcome, PasswordLogIn } from '../../../access/security/password/log-in.ts'
import type { Peer } from '../../../network/protocol-server.ts'
import { MessagingError } from '../errors.ts'
import { rabbitMqVersion } from '../version.ts'

/** What the server proposes, as RabbitMQ does. The client may choose any heartbeat. */
const channelNumberMax = 2047
const heartbeatSeconds = 60

type StartOk = Method<'connection.start-ok'>
export type Tuning = Omit<Method<'connection.tune'>, 'name'>

export const proposedTuning: Tuning = {
  channelMax: channelNumberMax,
  frameMax: frameBytesMax,
  heartbeat: heartbeatSeconds,
}

const capabilities = {
  publisher_confirms: true,
  exchange_exchange_bindings: true,
  'basic.nack': true,
  consumer_cancel_notify: true,
  'connection.blocked': true,
  consumer_priorities: true,
  authentication_failure_close: true,
  per_consumer_qos: true,
  direct_reply_to: true,
}

export function startMethod(server: {
  readonly version: string
  readonly clusterId: string
  readonly takesCertificate: boolean
}): MethodInput {
  return {
    name: 'connection.start',
    versionMajor: 0,
    versionMinor: 9,
    serverProperties: tableFromJson({
      capabilities,
      cluster_name: server.clusterId,
      platform: 'Node.js',
      product: 'Samsa',
      version: rabbitMqVersion,
      samsa_version: server.version,
    }),
    mechanisms: Buffer.from(`PLAIN AMQPLAIN${server.takesCertificate ? ' EXTERNAL' : ''}`),
    locales: Buffer.from('en_US'),
  }
}

export function announces({ clientProperties }: StartOk, name: keyof typeof capabilities): boolean {
  const announced = clientProperties.get('capabilities')
  return announced?.type === 'F' && announced.value.get(name)?.value === true
}

export async function logIn(logIns: PasswordLogIn, peer: Peer, startOk: StartOk) {
  const { mechanism } = startOk
  const outcome = await (mechanism === 'EXTERNAL'
    ? logIns.byCertificate(peer)
    : logIns.byPassword(peer, { mechanism, ...credentialsIn(startOk) }))
  return accepted(outcome, mechanism)
}

export function accepted(outcome: LogInOutcome, mechanism: string) {
  if (outcome.type === 'accepted') return outcome
  if (outcome.type === 'busy') {
    throw new MessagingError('CONNECTION_FORCED', 'too many log-ins are waiting: try again')
  }
  throw new MessagingError(
    'ACCESS_REFUSED',
    `Login was refused using authentication mechanism ${mechanism}. ` +
      'For details see the broker logfile.',
  )
}

function credentialsIn({ mechanism, response }: StartOk): { user: string; password: string } {
  if (mechanism === 'PLAIN') {
    // RFC 4616. Like RabbitMQ, it does not use the identity to act as.
    const [, user = '', ...rest] = response.toString().split('\0')
    return { user, password: rest.join('\0') }
  }
  if (mechanism !== 'AMQPLAIN') {
    throw new MessagingError('COMMAND_INVALID', `unknown authentication mechanism '${mechanism}'`)
  }
  // A table without its size.
  const writer = new AmqpWriter()
  writer.longString(response)
  const table = decodeTable(writer.toBuffer())
  return { user: textOf(table.get('LOGIN')) ?? '', password: textOf(table.get('PASSWORD')) ?? '' }
}

/** A client that wants no limit gets the server's. */
export function agreedTuning({ channelMax, frameMax, heartbeat }: Tuning): Tuning {
  return {
    channelMax: within('channel_max', channelMax, { min: 1, max: channelNumberMax }),
    frameMax: within('frame_max', frameMax, { min: frameBytesMin, max: frameBytesMax }),
    heartbeat,
  }
}

function within(name: string, value: number, { min, max }: { min: number; max: number }): number {
  if (value === 0) return max
  if (value >= min && value <= max) return value
  const problem =
    value < min
      ? `lower than the minimum allowed value (${min})`
      : `higher than the maximum allowed value (${max})`
  throw new MessagingError('NOT_ALLOWED', `negotiated ${name} = ${value} is ${problem}`)
}

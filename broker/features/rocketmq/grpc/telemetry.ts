// A client's stream for commands. The client does not start before it gets its settings here, and a
// producer gets the checks of its transactional messages. Owns its entries in `Clients`.

import { type Settings, type SettingsInit, TelemetryCommand } from '@samsa/proto/grpc/gen/rocketmq'
import { responseCodes } from '@samsa/proto/rocketmq/codes'
import { bodyBytesMax } from '@samsa/proto/rocketmq/limits'
import { StorageError, statusOf as transportStatusOf } from '../../../protocols/grpc/failure.ts'
import type { Forward } from '../calls.ts'
import {
  grpcRequestBytesMax,
  leaseBytes,
  nameCharsMax,
  publishedTopicsMax,
  receiveWaitMsMax,
} from '../limits.ts'
import { topicNameOf } from '../messages/names.ts'
import { settingsOf } from '../share-groups/settings.ts'
import { type Call, decoded } from './call.ts'
import { timeOf } from './messages.ts'
import { admitSettings } from './start.ts'
import { type GrpcRefusal, grpcRefusalOf, ok, statusOf } from './status.ts'

/** As RocketMQ sends them. */
const ofProducers: SettingsInit = {
  publishing: { maxBodySize: bodyBytesMax },
  backoffPolicy: {
    maxAttempts: 3,
    exponentialBackoff: { initial: timeOf(10), max: timeOf(1_000), multiplier: 2 },
  },
}
const receiveBatchSize = 32
const sent = { code: responseCodes.SUCCESS, remark: '', body: Buffer.alloc(0) }

export async function telemetry(call: Call): Promise<void> {
  const { wire, connection, clientId, signal } = call
  const stream = new CommandStream(call)
  const publish = (topic: string) => stream.publish(topic)
  const end = () => wire.end(null)
  connection.publishers.set(clientId, publish)
  signal.addEventListener('abort', end)
  try {
    while (!signal.aborted) {
      const bytes = await wire.read(grpcRequestBytesMax)
      if (bytes === null) return
      const { settings } = decoded(TelemetryCommand, bytes)
      if (settings === null) continue
      const refusal = await admitSettings(call, settings).then(() => null, expected)
      if (refusal !== null) return refuseStart(call, refusal)
      for (const topic of settings.publishing?.topics ?? [])
        publish(topicNameOf(call.nameOf(topic)))
      const command = { status: ok, settings: settingsFor(call, settings) }
      await stream.write(TelemetryCommand.encode(command).finish() as Buffer)
    }
  } finally {
    if (connection.publishers.get(clientId) === publish) connection.publishers.delete(clientId)
    stream.close()
  }
}

function expected(error: unknown): GrpcRefusal {
  const refusal = grpcRefusalOf(error)
  if (refusal === null) throw error
  return refusal
}

/** Node's client reads the command's status, and Go's that of the call. */
function refuseStart(call: Call, { code, message }: GrpcRefusal): void {
  const fields = { remoteHost: call.caller.identity.host, reason: message }
  call.rocketMq.warn(fields, "the start of one of RocketMQ's gRPC consumers was refused")
  call.send(TelemetryCommand, { status: statusOf(code, message) })
  call.wire.end(transportStatusOf(new StorageError('INVALID_REQUEST', message)))
}

/** A consumer without the right to its group is told that when it asks for messages. */
function settingsFor(call: Call, { clientType, subscription }: Settings): SettingsInit {
  const common = { clientType, metric: { on: false } }
  if (subscription === null) return { ...common, ...ofProducers }
  const group = call.nameOf(subscription.group)
  const isShown = group.length <= nameCharsMax && call.caller.mayQuietly('READ', 'GROUP', group)
  const { isOrdered, delaysMs, attemptsMax } = settingsOf(call.rocketMq, isShown ? group : '')
  const longPollingTimeout = timeOf(receiveWaitMsMax)
  return {
    ...common,
    subscription: {
      group: subscription.group,
      fifo: isOrdered,
      receiveBatchSize,
      longPollingTimeout,
    },
    backoffPolicy: { maxAttempts: attemptsMax, customizedBackoff: { next: delaysMs.map(timeOf) } },
  }
}

class CommandStream {
  readonly #call: Call
  readonly #topics = new Set<string>()
  #unsentBytes = 0

  constructor(call: Call) {
    this.#call = call
  }

  publish(topic: string): void {
    const isKnown = this.#topics.has(topic) || topic.length > nameCharsMax
    if (isKnown || this.#topics.size >= publishedTopicsMax) return
    this.#call.hold(leaseBytes)
    this.#topics.add(topic)
    this.#call.rocketMq.clients.publishers.add(topic, this)
  }

  may(operation: 'READ' | 'WRITE', topic: string): boolean {
    return this.#call.caller.mayQuietly(operation, 'TOPIC', topic)
  }

  /** A client that does not read gets no more checks. They are asked again. */
  async ask({ bytes: [command] }: Omit<Forward, 'to'>) {
    if (this.#unsentBytes > bodyBytesMax || this.#call.rocketMq.kept.isSpent) return null
    // It never rejects.
    void this.write(command)
    return sent
  }

  /** Resolves when the client has taken the command, or the call has ended. */
  write(command: Buffer): Promise<void> {
    const { wire, rocketMq } = this.#call
    if (wire.signal.aborted) return Promise.resolve()
    this.#unsentBytes += command.length
    rocketMq.kept.take(command.length)
    return new Promise((resolve) => {
      const done = () => {
        wire.signal.removeEventListener('abort', done)
        this.#unsentBytes -= command.length
        rocketMq.kept.give(command.length)
        resolve()
      }
      wire.signal.addEventListener('abort', done)
      wire.write(command, done)
    })
  }

  close(): void {
    for (const topic of this.#topics) this.#call.rocketMq.clients.publishers.delete(topic, this)
  }
}

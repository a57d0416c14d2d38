// Passes the brokers' questions about undecided half messages to producers, as RocketMQ's
// transaction checks. Runs on the leader of their topic, from the end of its log: a question that
// nobody gets is asked again.

import { forEachLimited } from '@samsa/base/limited-tasks'
import type { Logger } from '@samsa/base/logger'
import { rocketMqChecksTopic } from '@samsa/controller/topic-names'
import { delayHeaders } from '@samsa/proto/record/delay'
import type { DecodedRecord } from '@samsa/proto/record/records'
import { requestCodes } from '@samsa/proto/rocketmq/codes'
import { hostBytes } from '@samsa/proto/rocketmq/host'
import {
  encodeStored,
  offsetMessageId,
  type StoredMessage,
  sysFlags,
} from '@samsa/proto/rocketmq/message'
import { ensureOwnTopic } from '../../../protocols/shared/rules/topics.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { Waiters } from '../../../runtime/pause.ts'
import type { Forward } from '../calls.ts'
import { rocketMqConfig } from '../config.ts'
import { tickMs } from '../limits.ts'
import { type HeldName, partsOfHeldName } from '../messages/holds.ts'
import { locatorOf, type Queue } from '../messages/locator.ts'
import { rocketMqNameOf, topicNameOf } from '../messages/names.ts'
import { headerText, messageOf, type Source } from '../messages/records.ts'
import type { Totals } from '../metrics.ts'
import type { Clients } from './clients.ts'
import type { Queues } from './queues.ts'
import type { Topics } from './topics.ts'

export interface ChecksOptions {
  readonly services: BrokerServices
  readonly topics: Topics
  readonly queues: Queues
  readonly clients: Clients
  readonly totals: Totals
  readonly logger: Logger
}

const concurrentChecksMax = 8

export class Checks {
  readonly #options: ChecksOptions
  readonly #closing: Waiters
  #isRunning = false
  #isClosed = false

  constructor(options: ChecksOptions) {
    this.#options = options
    this.#closing = new Waiters(options.services.timers)
  }

  onMetadata(): void {
    // It never rejects.
    if (!this.#isRunning && this.#led() !== null) void this.#run()
  }

  /** A mirror brings topics whose messages wait for checks, but not the topic of the checks. */
  tick(): void {
    const { topics, services } = this.#options
    if (topics.find(rocketMqChecksTopic) !== undefined) return
    for (const configs of services.metadata().configs.values()) {
      if (configs.get('delivery.questions.topic') !== rocketMqChecksTopic) continue
      // The next tick tries again.
      return void ensureOwnTopic(services, { name: rocketMqChecksTopic }).catch(() => undefined)
    }
  }

  close(): void {
    this.#isClosed = true
    this.#closing.wake()
  }

  #led(): Queue | null {
    const { topics, services } = this.#options
    const topic = this.#isClosed ? undefined : topics.find(rocketMqChecksTopic)
    return topic?.partitions[0]?.leader === services.nodeId ? { topic, partition: 0 } : null
  }

  async #run(): Promise<void> {
    const { queues, logger } = this.#options
    this.#isRunning = true
    let offset: number | undefined
    for (let queue = this.#led(); queue !== null; queue = this.#led()) {
      try {
        offset ??= (await queues.offsets(queue)).endOffset
        const page = await queues.next(queue, offset, { waitMs: tickMs, own: this.#closing })
        const questions = [...(page?.records(offset) ?? [])]
        await forEachLimited(questions, concurrentChecksMax, (one) => this.#ask(one))
        offset = page?.to ?? offset
      } catch (error) {
        if (this.#led() === null) break
        logger.warn({ error }, 'the checks of transactional messages cannot be read')
        offset = undefined
        await this.#closing.wait(tickMs)
      }
    }
    this.#isRunning = false
  }

  async #ask(question: DecodedRecord): Promise<void> {
    const { services, topics, clients, totals } = this.#options
    // Only the broker's own header can be trusted: it decides which producers get the question.
    const topic = topics.find(headerText(question, delayHeaders.questionTopic))
    const held = partsOfHeldName(headerText(question, delayHeaders.question))
    const partition = Number(headerText(question, delayHeaders.questionPartition))
    // A Kafka producer's half message in the same topic.
    if (held === null || topic?.partitions[partition] === undefined) return
    const sentTo = headerText(question, 'REAL_TOPIC')
    const name = topicNameOf(sentTo) === topic.name ? sentTo : rocketMqNameOf(topic.name)
    const { clusterName } = services.config().of(rocketMqConfig)
    const source = { topic, partition, name, clusterName, storeHost: hostBytes('') }
    const message = messageOf(question, source)
    const { properties, storeTimestamp, bornTimestamp } = message
    const ageMs = storeTimestamp - bornTimestamp
    if (ageMs < 1000 * Number(properties.get('CHECK_IMMUNITY_TIME_IN_SECONDS'))) return
    const { firstMs, intervalMs } = services.topicConfig(topic.name).deliveryQuestions
    const count = 1 + Math.max(0, Math.round((ageMs - firstMs) / intervalMs))
    properties.set('TRANSACTION_CHECK_TIMES', String(count))
    // gRPC's producers have no group.
    const isOfGrpc = sentTo !== '' && !properties.has('PGROUP')
    const checkOf = isOfGrpc ? (await import('../grpc/messages.ts')).grpcCheck : remotingCheck
    const answered = await clients.forward(checkOf(message, source, held))
    totals.checks[answered === null ? 'no_producer' : 'sent']++
  }
}

function remotingCheck(message: StoredMessage, source: Source, held: HeldName): Forward {
  const commitLogOffset = locatorOf(source, held.nonce)
  const group = message.properties.get('PGROUP') ?? ''
  return {
    to: { type: 'producer', group, topic: source.topic.name },
    code: requestCodes.CHECK_TRANSACTION_STATE,
    isOneWay: true,
    fields: {
      topic: source.name,
      tranStateTableOffset: '0',
      commitLogOffset: String(commitLogOffset),
      msgId: held.messageId,
      transactionId: held.messageId,
      offsetMsgId: offsetMessageId(source.storeHost, commitLogOffset),
    },
    bytes: [encodeStored([{ ...message, commitLogOffset, sysFlag: sysFlags.prepared }])],
  }
}

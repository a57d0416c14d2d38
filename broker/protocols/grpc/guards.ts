// The rights that the methods of the storage API need: those of Kafka's matching requests. A caller
// without DESCRIBE on a topic does not learn whether it exists.

import type {
  ConfigureGroupRequest,
  ConsumerRequest,
  CreateTopicRequest,
  DescribeTopicsRequest,
  FetchCommittedOffsetsRequest,
  ReadRequest,
  WorkRequest,
} from '@samsa/proto/grpc/gen/storage'
import type { Operation } from '../../access/authorization/acl.ts'
import { requireCreation } from '../shared/rules/topics.ts'
import type { StreamAppendMessage } from './append-decoding.ts'
import type { Caller } from './calls/caller.ts'
import type { Guard } from './calls/rules.ts'
import { StorageError } from './failure.ts'
import { itemsMax } from './limits.ts'
import type { Services } from './services.ts'

interface NamedTopic {
  readonly topic: string
  readonly topicId: string
}

interface Subscription {
  readonly groupId: string
  readonly topics: readonly string[]
}

export class Guards {
  readonly #services: Pick<Services, 'metadata' | 'config'>

  constructor(services: Pick<Services, 'metadata' | 'config'>) {
    this.#services = services
  }

  /** For a request that names one topic. */
  topic(operation: Operation): Guard<NamedTopic> {
    return (request, caller) => this.#require(operation, request, caller)
  }

  /** A refused append fails alone. */
  readonly appendStream: Guard<StreamAppendMessage[]> = (appends, caller) => {
    for (const one of appends) {
      const name = this.#nameOf(one.append)
      if (name === '' || caller.may('WRITE', 'TOPIC', name)) continue
      one.refusal = caller.refusal('WRITE', 'TOPIC', one.append.topicId || name)
    }
  }

  readonly initProducer: Guard<unknown> = (_, caller) => {
    if (caller.mayQuietly('IDEMPOTENT_WRITE', 'CLUSTER') || caller.mayOnAny('WRITE', 'TOPIC'))
      return
    const text = `${caller.identity.principal} needs an ACL that allows WRITE on a topic`
    throw new StorageError('CLUSTER_AUTHORIZATION_FAILED', text)
  }

  readonly read: Guard<ReadRequest> = (request, caller) => {
    this.#require('READ', request, caller)
    if (request.start === 'group' && !caller.may('DESCRIBE', 'GROUP', request.group.groupId)) {
      throw caller.refusal('DESCRIBE', 'GROUP', request.group.groupId)
    }
  }

  /** describe-topics.ts leaves out or refuses each topic that the caller may not describe. */
  readonly describeTopics: Guard<DescribeTopicsRequest> = ({ topics }) => checkCount(topics)

  /** The creation checks its own rights. Without one, the caller learns what Metadata tells. */
  readonly createTopic: Guard<CreateTopicRequest> = ({ topic, isAutomatic }, caller) => {
    const { metadata, config } = this.#services
    const createsNothing =
      metadata().topicsByName.has(topic) || (isAutomatic && !config().autoCreateTopicsEnable)
    if (!createsNothing || caller.mayQuietly('DESCRIBE', 'TOPIC', topic)) return
    requireCreation(this.#services, caller, { name: topic })
  }

  readonly configureGroup: Guard<ConfigureGroupRequest> = ({ groupId }, caller) =>
    caller.require('ALTER_CONFIGS', 'GROUP', groupId)

  /** Of all offsets of a group, committed-offsets.ts leaves out those of hidden topics. */
  readonly fetchCommittedOffsets: Guard<FetchCommittedOffsetsRequest> = (request, caller) => {
    checkCount(request.partitions)
    caller.require('DESCRIBE', 'GROUP', request.groupId)
    for (const { topic } of request.partitions) caller.require('DESCRIBE', 'TOPIC', topic)
  }

  readonly join: Guard<Subscription> = ({ groupId, topics }, caller, isFirst) => {
    if (!isFirst) return
    checkCount(topics)
    caller.require('READ', 'GROUP', groupId)
    for (const topic of topics) caller.require('DESCRIBE', 'TOPIC', topic)
  }

  readonly joinConsumerGroup: Guard<ConsumerRequest> = (request, caller, isFirst) => {
    this.join(request, caller, isFirst)
    this.#requireReads(request.commit?.offsets ?? [], caller)
  }

  /** work-stream.ts checks a topic again before it delivers: this broker may not know it yet. */
  readonly work: Guard<WorkRequest> = (request, caller, isFirst) => {
    if (isFirst) caller.require('READ', 'GROUP', request.groupId)
    const named = [...(request.partitions?.partitions ?? []), ...request.acknowledgements]
    this.#requireReads(named, caller)
  }

  #requireReads(named: readonly { readonly topicId: string }[], caller: Caller): void {
    for (const topicId of new Set(named.map((one) => one.topicId))) {
      this.#require('READ', { topic: '', topicId }, caller)
    }
  }

  #require(operation: Operation, named: NamedTopic, caller: Caller): void {
    const name = this.#nameOf(named)
    if (name !== '') caller.require(operation, 'TOPIC', name, named.topicId || name)
  }

  /** The id decides, as in partitions.ts. Empty if the method will find no topic. */
  #nameOf({ topic, topicId }: NamedTopic): string {
    return topicId === '' ? topic : (this.#services.metadata().topicsById.get(topicId)?.name ?? '')
  }
}

function checkCount(items: readonly unknown[]): void {
  if (items.length <= itemsMax) return
  throw new StorageError('INVALID_REQUEST', `more than ${itemsMax} items in a request`)
}

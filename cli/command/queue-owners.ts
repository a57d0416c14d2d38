// Finds the RabbitMQ queues that topics and groups belong to, and says what that means for them.

import { printable } from '@samsa/base/text'
import { systemTimers } from '@samsa/base/timers'
import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import { ClientError } from '@samsa/kafka-client/client-error'
import type { Cluster } from '@samsa/kafka-client/cluster'
import type { QueueInfo } from '@samsa/kafka-client/queues/queues'
import { declaredQueues } from './name-sources.ts'

/** These commands must also work while the queues cannot be listed, as without a quorum. */
const lookUpTimeoutMs = 5_000

export class QueueOwners {
  /** False if the queues could not be listed, so that any topic may belong to one. */
  readonly isKnown: boolean
  readonly #byTopic: ReadonlyMap<string | undefined, QueueInfo[]>
  readonly #byGroup: ReadonlyMap<string | undefined, QueueInfo>

  private constructor(queues: readonly QueueInfo[] | null) {
    this.isKnown = queues !== null
    this.#byTopic = Map.groupBy(queues ?? [], (queue) => queue.samsa_store?.topic)
    this.#byGroup = new Map(queues?.map((queue) => [queue.samsa_store?.group, queue]))
  }

  /** Of the queues that the user may see. */
  static async of(cluster: Cluster): Promise<QueueOwners> {
    const listed = declaredQueues(cluster).catch((error: unknown) => {
      if (error instanceof ClientError) return null
      throw error
    })
    const queues = await withTimeout(listed, lookUpTimeoutMs, systemTimers)
    return new QueueOwners(queues === timedOut ? null : queues)
  }

  /** Several queues can read one topic. */
  ofTopic(topic: string): readonly QueueInfo[] {
    return this.#byTopic.get(topic) ?? []
  }

  ofGroup(groupId: string): QueueInfo | undefined {
    return this.#byGroup.get(groupId)
  }
}

/** For JSON. */
export function queueRef({ vhost, name }: QueueInfo) {
  return { vhost, name }
}

/** For JSON; left out for a topic without queues. */
export function queuesField(topic: string, owners: QueueOwners) {
  const queues = owners.ofTopic(topic).map(queueRef)
  return queues.length === 0 ? {} : { queues }
}

/** 'emails', or 'emails of vhost shop'. */
export function queueLabel({ vhost, name }: QueueInfo): string {
  return printable(vhost === '/' ? name : `${name} of vhost ${vhost}`)
}

/** 'topic emails stores queue emails'. */
export function topicRelation(topic: string, queue: QueueInfo): string {
  const verb = queue.samsa_store?.is_adopted ? 'is read by' : 'stores'
  return `topic ${topic} ${verb} queue ${queueLabel(queue)}`
}

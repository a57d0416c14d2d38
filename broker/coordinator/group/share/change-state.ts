// Carries out a group's requests to the store of share partitions' state, partition by partition.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { BrokerError } from '../../../runtime/errors.ts'
import { textOfKey } from '../../share/events.ts'
import type { Persister } from '../../share/persister.ts'
import type { StateFailures, StateJob } from './state-job.ts'

/** Resolves when all partitions are done or have failed; never rejects. */
export async function changeState(
  persister: Persister,
  job: StateJob,
  onFault: (error: unknown) => void,
): Promise<StateFailures> {
  const failures = new Map<string, Map<number, KafkaErrorName>>()
  const change = async (topicId: string, partition: number) => {
    const error = await call(persister, job, { topicId, partition }).catch((thrown: unknown) => {
      if (thrown instanceof BrokerError) return thrown.kafkaError
      onFault(thrown)
      return 'UNKNOWN_SERVER_ERROR' as const
    })
    if (error === null) return
    const ofTopic = failures.get(topicId) ?? new Map<number, KafkaErrorName>()
    failures.set(topicId, ofTopic.set(partition, error))
  }
  const changes = Array.from(job.topics, ([topicId, { partitions }]) =>
    Array.from(partitions, (partition) => change(topicId, partition)),
  )
  await Promise.all(changes.flat())
  return failures
}

async function call(
  persister: Persister,
  { what, groupId, stateEpoch, startOffsets, progress: all }: StateJob,
  { topicId, partition }: { readonly topicId: string; readonly partition: number },
): Promise<KafkaErrorName | null> {
  const key = { groupId, topicId, partition }
  if (what === 'initialize') {
    const startOffset = startOffsets.get(topicId)?.get(partition) ?? -1
    const progress = all?.get(textOfKey(key))
    return persister.initialize(key, { stateEpoch, startOffset, ...(progress && { progress }) })
  }
  const error = await persister.delete(key)
  // The state was deleted together with the topic.
  return error === 'UNKNOWN_TOPIC_OR_PARTITION' ? null : error
}

// Adds the whole stored states to a response of DescribeShareGroupOffsets, for the mirror of
// another cluster. A state can have megabytes, so a response has each once, while there is room.

import { textOfKey } from '../../../../coordinator/share/events.ts'
import type { Persister, SharePartitionKey } from '../../../../coordinator/share/persister.ts'
import { encodePosition } from '../../../../coordinator/share/position.ts'
import { anyLeader } from '../../../shared/share-lags.ts'
import type { ResponseOf } from '../handler.ts'

type Group = ResponseOf<'describeShareGroupOffsets'>['groups'][number]

/** No further state is read for a response that has this much. */
const stateBytesMax = 4 * 1024 * 1024
const readsAtOnce = 8
const askAgain = Buffer.alloc(0)

export async function addShareStates(groups: readonly Group[], persister: Persister) {
  const rows = groups.flatMap(({ groupId, topics }) =>
    topics.flatMap(({ topicId, partitions }) =>
      partitions
        .filter(({ startOffset }) => startOffset >= 0)
        .map((row) => ({ row, key: { groupId, topicId, partition: row.partitionIndex } })),
    ),
  )
  const done = new Set<string>()
  let bytes = 0
  const read = async (key: SharePartitionKey) => {
    if (bytes >= stateBytesMax || done.has(textOfKey(key))) return askAgain
    done.add(textOfKey(key))
    const state = await persister.read(key, anyLeader)
    const encoded = typeof state === 'string' ? askAgain : encodePosition(state)
    bytes += encoded.length
    return encoded
  }
  const left = rows.values()
  const work = async () => {
    for (const { row, key } of left) Object.assign(row, { samsaState: await read(key) })
  }
  await Promise.all(Array.from({ length: readsAtOnce }, work))
}

// DescribeShareGroupOffsets (key 90): where share groups start to read. KIP-932, KIP-1226 lag
// (v1). Samsa's own tagged fields, which other implementations skip, split the lag by state, and
// give a mirror the whole state.

import { message } from '../wire/message.ts'
import {
  array,
  boolean,
  bytes,
  field,
  int16,
  int32,
  int64,
  nullable,
  string,
  tagged,
  taggedStruct,
  uuid,
} from '../wire/types.ts'

/** Far above Kafka's own tags, which begin at 0. */
const backlogTag = 21_313
const stateTag = 21_320

export const describeShareGroupOffsetsRequest = message(
  { name: 'DescribeShareGroupOffsetsRequest', versions: '0-1', flexible: '0+' },
  {
    groups: array({
      groupId: string,
      topics: nullable(
        array({
          topicName: string,
          partitions: array(int32),
        }),
      ),
    }),
    samsaBacklog: tagged(backlogTag, boolean, { default: false }),
    samsaStates: tagged(stateTag, boolean, { default: false }),
  },
)

export const describeShareGroupOffsetsResponse = message(
  { name: 'DescribeShareGroupOffsetsResponse', versions: '0-1', flexible: '0+' },
  {
    throttleTimeMs: field(int32),
    groups: array({
      groupId: string,
      topics: array({
        topicName: string,
        topicId: uuid,
        partitions: array({
          partitionIndex: int32,
          startOffset: int64,
          leaderEpoch: int32,
          lag: field(int64, { since: 1, default: -1, ignorable: true }),
          errorCode: int16,
          errorMessage: field(nullable(string), { default: null }),
          // Null if not requested, or if the partition's leader did not tell.
          samsaBacklog: tagged(
            backlogTag,
            nullable(taggedStruct({ ready: int64, locked: int64, held: int64, dead: int64 })),
            { default: null },
          ),
          // The value of a ShareSnapshot record. Empty if it must be asked for again.
          samsaState: tagged(stateTag, nullable(bytes), { default: null }),
        }),
        // Those of the topic that were not sent back; -1 if not requested, or not known.
        samsaDeadLetters: tagged(backlogTag, int64, { default: -1 }),
      }),
      errorCode: int16,
      errorMessage: field(nullable(string), { default: null }),
    }),
  },
)

// DescribeProducers (key 61): the producers that a partition's leader remembers. KIP-664. Samsa's
// own tagged fields, which other implementations skip, also list the partition's held records:
// those stored but not yet delivered, such as delayed ones (docs/guides/delayed-messages.md). They
// are here because this is the request by which clients ask a leader about its partition.

import { message } from '../wire/message.ts'
import {
  array,
  boolean,
  bytes,
  errorText,
  exactInt64,
  field,
  int16,
  int32,
  int64,
  nullable,
  string,
  tagged,
  taggedStruct,
} from '../wire/types.ts'

/** Far above Kafka's own tags, which begin at 0. */
const heldTag = 21_313

export const describeProducersRequest = message(
  { name: 'DescribeProducersRequest', versions: '0', flexible: '0+' },
  {
    topics: array({
      name: string,
      partitionIndexes: array(int32),
    }),
    samsaHeld: tagged(
      heldTag,
      nullable(
        taggedStruct({
          /** Lists only held records with this x-delay-id header; null lists all. */
          name: nullable(string),
          /** Limit per partition; records being delivered come first, then by due time. */
          recordsMax: int32,
        }),
      ),
      { default: null },
    ),
  },
)

export const describeProducersResponse = message(
  { name: 'DescribeProducersResponse', versions: '0', flexible: '0+' },
  {
    throttleTimeMs: field(int32),
    topics: array({
      name: string,
      partitions: array({
        partitionIndex: int32,
        errorCode: int16,
        errorMessage: field(nullable(errorText), { default: null }),
        activeProducers: array({
          producerId: int64,
          producerEpoch: int32,
          lastSequence: field(int32, { default: -1 }),
          lastTimestamp: field(exactInt64, { default: -1 }),
          coordinatorEpoch: int32,
          currentTxnStartOffset: field(int64, { default: -1 }),
        }),
        // Null if not requested, or if the topic sets neither delivery.target nor queue.enable.
        samsaHeld: tagged(
          heldTag,
          nullable(
            taggedStruct({
              count: int64,
              /** The time that the leader compares due times with. */
              nowMs: int64,
              records: array({
                offset: int64,
                /** 0: at once. */
                dueMs: int64,
                /** Delivery has begun, so it can no longer be cancelled. */
                isOnItsWay: boolean,
                /**
                 * A half message: held until its producer commits or rolls it back. `dueMs` and
                 * `isOnItsWay` then refer to the broker's next request for that decision.
                 */
                isUndecided: boolean,
                /**
                 * The record's x-delay-id or x-half-id header. Like `key`, set only where
                 * consumers cannot read the record, and only for the first 100 listed
                 * (broker/queues/held/hold-replica.ts).
                 */
                name: nullable(bytes),
                key: nullable(bytes),
              }),
            }),
          ),
          { default: null },
        ),
      }),
    }),
  },
)

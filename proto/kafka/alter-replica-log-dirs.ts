// AlterReplicaLogDirs (key 34): moves replicas between the log directories of one broker. KIP-113.
// Samsa's own tagged fields change stray logs, mirrors and the bucket, which needs the same right.

import { message } from '../wire/message.ts'
import {
  array,
  boolean,
  errorText,
  field,
  int16,
  int32,
  nullable,
  string,
  tagged,
  taggedStruct,
  uuid,
} from '../wire/types.ts'
import { bucketChange, bucketResponse, bucketTag } from './bucket.ts'
import { straysTag } from './describe-log-dirs.ts'
import { mirrorChange, mirrorsResponse, mirrorsTag } from './mirrors.ts'

export const alterReplicaLogDirsRequest = message(
  { name: 'AlterReplicaLogDirsRequest', versions: '1-2', flexible: '2+' },
  {
    dirs: array({
      path: string,
      topics: array({
        name: string,
        partitions: array(int32),
      }),
    }),
    samsaStrays: tagged(
      straysTag,
      nullable(
        taggedStruct({
          /** Paths of logs to delete. */
          remove: array(string),
          /** Paths of logs that shall wait for the topic with `topicId`. */
          offer: array(string),
          topicId: uuid,
          /** Creates the topic with `topicId`. */
          adopt: nullable(
            taggedStruct({
              name: string,
              leaderEpoch: int32,
              replicas: array(array(int32)),
              configs: array({ name: string, value: nullable(string) }),
              validateOnly: boolean,
            }),
          ),
        }),
      ),
      { since: 2, default: null },
    ),
    samsaMirror: tagged(mirrorsTag, nullable(taggedStruct(mirrorChange)), {
      since: 2,
      default: null,
    }),
    samsaBucket: tagged(bucketTag, nullable(taggedStruct(bucketChange)), {
      since: 2,
      default: null,
    }),
  },
)

export const alterReplicaLogDirsResponse = message(
  { name: 'AlterReplicaLogDirsResponse', versions: '1-2', flexible: '2+' },
  {
    throttleTimeMs: field(int32),
    results: array({
      topicName: string,
      partitions: array({
        partitionIndex: int32,
        errorCode: int16,
      }),
    }),
    samsaStrays: tagged(
      straysTag,
      nullable(
        taggedStruct({
          errorCode: int16,
          errorMessage: nullable(errorText),
          /** After a validation: the id that the topic can have. */
          topicId: uuid,
          /** The latest leader epoch in the offered logs. */
          latestEpoch: int32,
        }),
      ),
      { since: 2, default: null },
    ),
    samsaMirrors: tagged(mirrorsTag, nullable(taggedStruct(mirrorsResponse)), {
      since: 2,
      default: null,
    }),
    samsaBucket: tagged(bucketTag, nullable(taggedStruct(bucketResponse)), {
      since: 2,
      default: null,
    }),
  },
)

// What the node with a question about jobs asks of the leader of a partition.

import {
  type JobEventView,
  type JobView,
  jobChanges,
  jobEventNames,
  jobStates,
  listedStates,
} from '@samsa/proto/jobs'
import type { Parent } from '@samsa/proto/record/flows'
import type { Schedule } from '../../config/schedules.ts'
import {
  array,
  boolean,
  both,
  nullable,
  number,
  object,
  objectOf,
  oneOf,
  opaque,
  optional,
  record,
  service,
  string,
  type TypeOf,
  variants,
} from '../../peer/gateway/shapes.ts'

const text = nullable(string)
const time = nullable(number)
const reported = { progress: text, result: text, error: text }

const job = objectOf<JobView>({
  id: string,
  name: string,
  state: oneOf(...jobStates),
  orderKey: text,
  headers: record(string),
  valueBase64: text,
  ...reported,
  attempts: number,
  timestamp: time,
  processedOn: time,
  finishedOn: time,
  runAt: time,
  awaits: optional(string),
})
const event = objectOf<JobEventView>({
  event: oneOf(...jobEventNames),
  jobId: string,
  timestamp: number,
  ...reported,
})

const childEnd = {
  parent: objectOf<Parent>({
    queue: string,
    id: string,
    token: string,
    index: number,
    ignoresFailure: boolean,
  }),
  /** `QUEUE:ID` of the child. */
  key: string,
  hasFailed: boolean,
  result: text,
  error: text,
}

const question = variants({
  get: { ids: array(string), withoutValues: boolean },
  /** `after` is the `next` of the previous answer, or empty. */
  list: { state: oneOf(...listedStates), after: array(number), limit: number },
  change: { id: string, change: oneOf(...jobChanges) },
  /** An offset of -1 asks for the end. */
  events: { offset: number },
  childEnd,
  /** Null removes it. The answer's `isChanged` tells whether there was one. */
  setSchedule: { name: string, schedule: opaque<Schedule | null>() },
  listSchedules: { after: number },
})

const answer = object({
  jobs: optional(array(job)),
  events: optional(array(event)),
  schedules: optional(
    array(object({ name: string, cron: string, timeZone: string, nextRunMs: number })),
  ),
  /** Where the next question goes on; absent if nothing is left. */
  next: optional(array(number)),
  isChanged: optional(boolean),
})

export type Question = TypeOf<typeof question>
export type ChildEnd = Omit<Question & { type: 'childEnd' }, 'type'>
export type Answer = TypeOf<typeof answer>

export const calls = {
  /** The partition is one of the queue, or else of the topic with its dead letters. */
  jobs: service('jobs', {
    request: both(object({ queue: string, topicId: string, partition: number }), question),
    response: answer,
  }),
}

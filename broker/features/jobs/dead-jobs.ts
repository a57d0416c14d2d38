// The failed jobs of a queue, in a partition of its dead-letter topic that this node leads: the
// letters that were not sent back. A note as that of `samsa group redrive` closes a letter.

import type { JobView } from '@samsa/proto/jobs'
import type { RecordInput } from '@samsa/proto/record/batch-builder'
import {
  deadLetterHeaders,
  headerText,
  rangesText,
  redrivenHeaders,
  sourceTopicId,
} from '@samsa/proto/record/dead-letter'
import {
  type JobRecord,
  jobGroupOf,
  jobIdOf,
  jobInfo,
  jobOfLetter,
  retriedHeaders,
} from '@samsa/proto/record/jobs'
import type { TopicIdPartition } from '../../peer/gateway/leader.ts'
import type { Producer } from '../../peer/gateway/producer.ts'
import type { BrokerServices } from '../../protocols/shared/services.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { Answer, Question } from './calls.ts'
import { JobSearch } from './job-search.ts'
import { bytesOf } from './job-view.ts'
import { pageBytesMax } from './limits.ts'
import { JobReader, readRanges, type StoredJob } from './log-reads.ts'
import { type LedQueue, turnOf } from './shares.ts'
import { Turns } from './turns.ts'

/** `topic` is the queue, and `leading` a partition of its dead letters. */
type Letters = LedQueue

export class DeadJobs {
  readonly #services: BrokerServices
  readonly #producer: Producer
  readonly #search: JobSearch
  /** So that no letter is sent back twice. */
  readonly #turns = new Turns()

  constructor(services: BrokerServices, producer: Producer) {
    this.#services = services
    this.#producer = producer
    this.#search = new JobSearch(services, idOfLetter)
  }

  async answer(letters: Letters, question: Question): Promise<Answer> {
    const { leading } = letters
    switch (question.type) {
      case 'get': {
        const jobs: JobView[] = []
        let bytes = 0
        for (const id of question.ids) {
          if (bytes >= pageBytesMax) return { jobs, next: [] }
          const letter = (await this.#find(letters, id)).at(-1)
          if (letter === undefined) continue
          const job = viewOf(question.withoutValues ? { ...letter, value: null } : letter)
          jobs.push(job)
          bytes += bytesOf(job)
        }
        return { jobs }
      }
      case 'list': {
        const [from = 0] = question.after
        const ranges = (await this.#open(letters)).filter(({ last }) => last >= from)
        const rest = ranges.map(({ first, last }) => ({ first: Math.max(first, from), last }))
        const { limit } = question
        const { records, next } = await readRanges(this.#services, leading.log, rest, { limit })
        return { jobs: records.map(viewOf), next: next === null ? undefined : [next] }
      }
      case 'change': {
        const close = () => this.#close(letters, question)
        return { isChanged: await this.#turns.run(turnOf(letters, question.id), close) }
      }
      default:
        // Only the queue's own partitions get the other questions.
        return {}
    }
  }

  async #open({ topic, leading }: Letters) {
    const counts = this.#services.sharePartitions.logCounts.letters(leading.log)
    const groupId = jobGroupOf(topic.name)
    if ((await counts.of(groupId)) !== null) return counts.runs(groupId, topic.name)
    throw new BrokerError('OFFSET_NOT_AVAILABLE', 'the dead jobs are still being read')
  }

  /** Oldest first. */
  async #find(letters: Letters, id: string): Promise<StoredJob[]> {
    const { leading } = letters
    const open = await this.#open(letters)
    if (open[0] === undefined) return []
    const reader = new JobReader(this.#services, leading)
    const found: StoredJob[] = []
    for (const offset of await this.#search.find(leading, { id, from: open[0].first })) {
      const isOpen = open.some(({ first, last }) => first <= offset && offset <= last)
      const letter = isOpen ? await reader.record(offset) : null
      if (letter !== null) found.push(letter)
    }
    return found
  }

  async #close(letters: Letters, { id, change }: Question & { type: 'change' }): Promise<boolean> {
    const { topic, leading } = letters
    const all = await this.#find(letters, id)
    // Without a copy of the job, only `samsa group redrive` finds the original.
    const chosen = all.filter(({ headers }) => change !== 'retry' || !sourceTopicId(headers))
    if (chosen.length === 0) return false
    for (const job of change === 'retry' ? chosen.map(jobOfLetter) : []) {
      const record = { key: job.key, value: job.value, headers: retriedHeaders(job) }
      await this.#append({ topicId: topic.id, partition: job.partition }, record)
    }
    const headers = [
      { key: redrivenHeaders.group, value: Buffer.from(jobGroupOf(topic.name)) },
      { key: redrivenHeaders.offsets, value: Buffer.from(rangesText(chosen.map(offsetOf))) },
    ]
    await this.#append(leading.log, { key: null, value: null, headers })
    return true
  }

  #append({ topicId, partition }: TopicIdPartition, record: RecordInput): Promise<void> {
    const timestampMs = this.#services.clock.nowMs()
    return new Promise((resolve, reject) => {
      this.#producer.append(
        { topicId, partition },
        { ...record, timestampMs },
        (result, _, why) => {
          if (result === 'stored') return resolve()
          const error = result === 'failed' ? 'REQUEST_TIMED_OUT' : 'POLICY_VIOLATION'
          reject(new BrokerError(error, `the job is not changed: ${why?.message ?? result}`))
        },
      )
    })
  }
}

const offsetOf = ({ offset }: JobRecord) => offset

function idOfLetter(letter: JobRecord): string {
  const job = jobOfLetter(letter)
  return jobIdOf(job.headers, job)
}

function viewOf(letter: StoredJob): JobView {
  const { value, headers, timestampMs: finishedOn } = letter
  return {
    ...jobInfo(jobOfLetter(letter)),
    state: 'failed',
    valueBase64: value?.toString('base64') ?? null,
    error: headerText(headers, deadLetterHeaders.message),
    attempts: Number(headerText(headers, deadLetterHeaders.deliveryCount)) || 0,
    finishedOn,
    progress: null,
    result: null,
    timestamp: null,
    processedOn: null,
    runAt: null,
  }
}

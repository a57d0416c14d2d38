// The parents of flows in the partitions that this node leads. A parent is a delayed job. A note
// tells of the end of each child, and after the last the parent is replaced by a copy that is due,
// and has their results.

import { reported } from '@samsa/proto/jobs'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { delayHeaders } from '@samsa/proto/record/delay'
import { awaitsOf, type Children } from '@samsa/proto/record/flows'
import { jobHeaders } from '@samsa/proto/record/jobs'
import { isSameSecret } from '../../access/security/digest.ts'
import { acked } from '../../partition/io/append.ts'
import type { BrokerServices } from '../../protocols/shared/services.ts'
import { withoutCarried } from '../../queues/held/carried.ts'
import { isOfChild, type Note, noteOf } from '../../queues/held/job-notes.ts'
import type { ChildEnd } from './calls.ts'
import { childErrorLengthMax, releaseSpareBytes, appendTimeoutMs as timeoutMs } from './limits.ts'
import { JobReader, type StoredJob } from './log-reads.ts'
import type { NoteWriter } from './note-writer.ts'
import { allCommitted, askIndex, type LedQueue, turnOf } from './shares.ts'
import type { Turns } from './turns.ts'

const ofWaiting: readonly string[] = [
  jobHeaders.awaits,
  delayHeaders.delayMs,
  delayHeaders.deliverAt,
]

export class Flows {
  readonly #services: BrokerServices
  readonly #notes: NoteWriter
  readonly #turns: Turns

  /** A cancellation takes the same `turns`, so that no copy brings its job back. */
  constructor(services: BrokerServices, notes: NoteWriter, turns: Turns) {
    this.#services = services
    this.#notes = notes
    this.#turns = turns
  }

  /** Safe to repeat. Does nothing unless the parent waits in this partition. */
  async endChild(queue: LedQueue, end: ChildEnd): Promise<void> {
    const { parent, key, hasFailed, result, error } = end
    const [at] = await askIndex(this.#services, queue, { type: 'jobs', ids: [parent.id] })
    if (!at || !('dueMs' in at)) return
    const reader = new JobReader(this.#services, queue.leading)
    const record = await reader.record(at.carriedTo ?? at.offset, { isStored: true })
    if (record === null) return
    const awaits = awaitsOf(record.headers)
    if (!awaits || !isSameSecret(awaits.token, parent.token) || parent.index >= awaits.count) return
    const failure = parent.ignoresFailure ? 'child-ignored' : 'child-failed'
    await this.#notes.write(queue.leading, {
      ...noteOf(hasFailed ? failure : 'child-completed', at.offset, key),
      attempt: parent.index,
      result: result === null ? null : Buffer.from(result),
      error: error === null ? null : Buffer.from(error.slice(0, childErrorLengthMax)),
    })
    const ask = (withNotes: boolean) =>
      askIndex(this.#services, queue, { type: 'flow', offset: at.offset, withNotes })
    const flow = await ask(false)
    if (flow === null || (flow.ended < awaits.count && !flow.hasFailed)) return
    await this.#turns.run(turnOf(queue, parent.id), async () => {
      await allCommitted(queue)
      const notes = (await ask(true))?.notes
      if (notes !== undefined) await this.#release(queue, { ...record, offset: at.offset }, notes)
    })
  }

  async #release({ topic, leading }: LedQueue, parent: StoredJob, offsets: readonly number[]) {
    const { appends, clock } = this.#services
    const kept = withoutCarried(parent.headers).filter(({ key }) => !ofWaiting.includes(key))
    const batchWith = (children: Children) => {
      const header = { key: jobHeaders.children, value: Buffer.from(JSON.stringify(children)) }
      const { key, value } = parent
      return encodeBatch([{ key, value, headers: [...kept, header], timestampMs: clock.nowMs() }])
    }
    const bytesMax = this.#services.topicConfig(topic.name).maxMessageBytes - releaseSpareBytes
    const reader = new JobReader(this.#services, leading)
    const ends = new Map<number, Note>()
    let bytes = 0
    for (const offset of offsets) {
      for (const note of await reader.batch(offset)) {
        if (note.offset !== parent.offset || !isOfChild(note) || ends.has(note.attempt)) continue
        bytes += note.result?.length ?? 0
        ends.set(note.attempt, bytes > bytesMax ? { ...note, result: null } : note)
      }
    }
    let batch = batchWith(childrenOf([...ends.values()]))
    if (bytes > bytesMax || batch.length > bytesMax) {
      const { failure } = childrenOf([...ends.values()])
      const lack = `the results of its children exceed max.message.bytes of ${topic.name}`
      batch = batchWith(failure === undefined ? { lack } : { failure })
    }
    const append = await appends.append(leading, { batch, acks: 'all' })
    await acked(leading, append, { acks: 'all', timeoutMs })
  }
}

function childrenOf(ends: Note[]): Children {
  ends.sort((a, b) => a.attempt - b.attempt)
  const why = (note: Note, what: string) =>
    `its child ${note.id.toString()} ${what}: ${note.error?.toString() ?? 'no error is known'}`
  const failed = ends.find(({ kind }) => kind === 'child-failed')
  if (failed !== undefined) return { failure: why(failed, 'has failed') }
  const entries = <T>(kind: Note['kind'], valueOf: (note: Note) => T) =>
    Object.fromEntries(
      ends.filter((note) => note.kind === kind).map((note) => [note.id.toString(), valueOf(note)]),
    )
  const unkept = ends.find(({ kind, error }) => kind === 'child-completed' && error !== null)
  return {
    values: entries(
      'child-completed',
      ({ result }) => reported(result?.toString() ?? null) ?? null,
    ),
    ignored: entries('child-ignored', ({ error }) => error?.toString() ?? ''),
    ...(unkept && { lack: why(unkept, 'has no result') }),
  }
}

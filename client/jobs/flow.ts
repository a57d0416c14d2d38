// Adds the jobs of a flow, parents first: a child must find its parent when it ends. The ids of the
// children follow from the flow's token, so a flow that was added in part can be added again.

import { type Awaits, childrenMax, type Parent } from '@samsa/proto/record/flows'
import { jobHeaders } from '@samsa/proto/record/jobs'
import { checkBoolean, checkedLater, checkOptions, invalid } from '../arguments.ts'
import { SamsaError, withAdvice } from '../errors.ts'
import { type AddOptions, addChecks } from './job.ts'
import type { AddedJob, JobSender, OutgoingJob } from './job-sender.ts'
import { flowDepthMax, flowWaitMsMax } from './limits.ts'
import type { Patience } from './patience.ts'

export interface FlowJob<Data = unknown> extends AddOptions {
  readonly data: Data
  /** The job runs when these have completed, and fails when one of them fails. */
  readonly children?: readonly FlowChild[] | undefined
}

export interface FlowChild extends Omit<FlowJob, 'id' | 'ttl'> {
  /** From `client.queue`. Default: the queue of its parent. */
  readonly queue?: { readonly name: string } | undefined
  /** Its parent runs even if it fails. */
  readonly ignoreDependencyOnFailure?: boolean | undefined
}

export interface AddedFlow extends AddedJob {
  readonly children: readonly AddedFlow[]
}

/** What a flow needs of a queue. */
export interface FlowQueue {
  readonly name: string
  readonly sender: JobSender
  outgoing(data: unknown, options: AddOptions): OutgoingJob
  /** Resolves with the longest delay. Rejects while a broker knows no flows. */
  readonly delayMaxMs: number
  /** Of the job with this id, if it waits for children. */
  awaits(id: string): Promise<Awaits | null>
}

interface Planned {
  readonly queue: FlowQueue
  readonly job: OutgoingJob
  readonly children: readonly Planned[]
}

const rootChecks = { data: checkedLater, children: checkedLater, ...addChecks }
const { id: _id, ttl: _ttl, ...ofChildren } = rootChecks
const childChecks = { queue: checkedLater, ignoreDependencyOnFailure: checkBoolean, ...ofChildren }

export class Flow {
  readonly #partsOf: (queue: unknown) => FlowQueue
  readonly #patience: Patience | undefined

  constructor(partsOf: (queue: unknown) => FlowQueue, patience?: Patience) {
    this.#partsOf = partsOf
    this.#patience = patience
  }

  async add(queue: FlowQueue, root: FlowJob): Promise<AddedFlow> {
    checkOptions('the root of a flow', root, rootChecks)
    const id = root.id ?? crypto.randomUUID()
    const plan = (token: string) => this.#limit(this.#plan(queue, root, { id, token, path: [] }))
    let planned = await plan(crypto.randomUUID())
    const added = await queue.sender.add(planned.job, this.#patience)
    if (added.isDuplicate) {
      const awaits = await this.#limit(queue.awaits(id))
      if (awaits?.count !== planned.children.length) return { ...added, children: [] }
      planned = await plan(awaits.token)
    }
    try {
      return { ...added, children: await this.#addChildren(planned) }
    } catch (error) {
      if (!(error instanceof SamsaError)) throw error
      // The caller may not know the id.
      const advice = 'add the flow again with that id, or remove the root'
      throw withAdvice(error, `The root ${id} is stored, and waits: ${advice}`)
    }
  }

  #limit<T>(work: Promise<T>): Promise<T> {
    return this.#patience?.limit(work) ?? work
  }

  #addChildren({ children }: Planned): Promise<AddedFlow[]> {
    const adding = children.map(async (child) => {
      const added = await child.queue.sender.add(child.job, this.#patience)
      return { ...added, children: await this.#addChildren(child) }
    })
    return Promise.all(adding)
  }

  /** Checks and encodes all jobs, so that a wrong one stores none. */
  async #plan(
    queue: FlowQueue,
    { data, children = [], ...options }: FlowJob,
    place: { id: string; token: string; path: readonly number[]; parent?: Parent },
  ): Promise<Planned> {
    const { id, token, path, parent } = place
    if (!Array.isArray(children) || children.length > childrenMax || path.length > flowDepthMax) {
      throw invalid(
        `children must be an array of up to ${childrenMax} jobs, ${flowDepthMax} levels deep`,
      )
    }
    const isParent = children.length > 0
    if (isParent && options.delay !== undefined) throw invalid('a job with children has no delay')
    const waitMs = Math.min(flowWaitMsMax, queue.delayMaxMs)
    const own = queue.outgoing(data, { ...options, id, ...(isParent && { delay: waitMs }) })
    const awaits: Awaits = { token, count: children.length }
    const headers = {
      ...own.headers,
      ...(isParent && { [jobHeaders.awaits]: JSON.stringify(awaits) }),
      ...(parent && { [jobHeaders.parent]: JSON.stringify(parent) }),
    }
    const job = { ...own, headers, value: await own.value }
    const planning = children.map(async (child: FlowChild, index) => {
      checkOptions('a child of a flow', child, childChecks)
      const { queue: named, ignoreDependencyOnFailure: ignoresFailure = false, ...rest } = child
      const below = { id: [token, ...path, index].join('.'), token, path: [...path, index] }
      return this.#plan(named === undefined ? queue : this.#partsOf(named), rest, {
        ...below,
        parent: { queue: queue.name, id, token, index, ignoresFailure },
      })
    })
    return { queue, job, children: await Promise.all(planning) }
  }
}

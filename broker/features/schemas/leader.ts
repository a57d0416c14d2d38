// Answers requests at the leader of `_schemas`, and on any node while that topic does not exist.
// Owns the store. Requests are decided side by side; only changes take turns.

import { FairTasks } from '@samsa/base/limited-tasks'
import { ControllerError } from '@samsa/controller/errors'
import { schemasTopic } from '@samsa/controller/topic-names'
import type { ReplicaManager } from '../../partition/replica/replica-manager.ts'
import { Caller, type CallerServices, hasAuthorizer } from '../../protocols/shared/rules/caller.ts'
import { BrokerError, isRetriable } from '../../runtime/errors.ts'
import { type Basis, type Decision, decide, type Reply } from './core/decide.ts'
import { State } from './core/state.ts'
import { RegistryError, refuse } from './errors.ts'
import { requestsPerUserMax, retryTimeoutMs } from './limits.ts'
import type { Ownership, OwnershipOptions } from './ownership.ts'
import { Store, type StoreOptions } from './store.ts'
import type { OperationName, RegistryCaller, RequestOf } from './types.ts'

export interface LeaderOptions
  extends CallerServices,
    StoreOptions,
    Pick<OwnershipOptions, 'image'> {
  readonly replicas: Pick<ReplicaManager, 'leader' | 'mayWrite' | 'untilSure'>
  readonly threads: Basis['threads']
}

export interface Question {
  readonly caller: RegistryCaller | null
  readonly name: OperationName
  readonly request: RequestOf<OperationName>
}

type Decide = (state: State) => Promise<Decision>

export class Leader {
  readonly #options: LeaderOptions
  readonly #ownership: Ownership
  readonly #parsed: Pick<Basis, 'identities' | 'restoredTexts'> = {
    identities: new WeakMap(),
    restoredTexts: new WeakMap(),
  }
  readonly #writes = new FairTasks(1)
  readonly #requestCounts = new Map<string, number>()
  store: Store | null = null

  constructor(options: LeaderOptions, ownership: Ownership) {
    this.#options = options
    this.#ownership = ownership
  }

  /** The refusal 'noLeader' means that nothing was changed, and that it is worth asking again. */
  async respond(question: Question): Promise<Reply> {
    const { threads, bytesMax } = this.#options
    const { caller: identity, name, request } = question
    const principal = identity?.principal ?? ''
    const isChecked = identity !== null && hasAuthorizer(this.#options)
    const caller = isChecked ? new Caller(this.#options, identity, `registry.${name}`) : null
    const basis = {
      caller,
      principal,
      threads,
      bytesMax,
      ...this.#parsed,
    }
    try {
      if (this.#count(principal, 1) > requestsPerUserMax) {
        refuse('noLeader', 'The registry is busy with other requests of this user.')
      }
      return await this.#serve(question, (state) =>
        decide({ ...basis, state, isMirror: this.#ownership.isMirror }, name, request),
      )
    } catch (error) {
      return this.#failure(error)
    } finally {
      this.#count(principal, -1)
    }
  }

  /** Frees the state when the leadership has ended. */
  onMetadata(): void {
    const topic = this.#options.image().topicsById.get(this.store?.leading.topicId ?? '')
    if (topic?.partitions[0]?.leaderEpoch !== this.store?.leading.leaderEpoch) this.store = null
  }

  async #serve({ caller, name }: Question, decideOn: Decide): Promise<Reply> {
    const [{ clock, image, replicas }, ownership] = [this.#options, this.#ownership]
    const deadlineMs = clock.monotonicMs() + retryTimeoutMs
    const store = await this.#open()
    const offset = await store?.catchUp()
    let decision = await decideOn(store?.state ?? new State())
    if (decision.changes.length > 0) {
      await this.#writes.run(caller?.principal ?? '', async () => {
        const isNewClaim = !ownership.isClaimed
        // Its node may have given up, and the client gone on to other changes.
        const refuseIfLate = () => {
          if (clock.monotonicMs() > deadlineMs) refuse('noLeader', 'The registry is too busy.')
        }
        refuseIfLate()
        if (isNewClaim) await ownership.claim(store?.leading ?? null)
        if (store === null) refuse('noLeader', `${schemasTopic} is being created.`)
        await store.settle(image().clusterId, { isNewClaim })
        if ((await store.catchUp()) !== offset) decision = await decideOn(store.state)
        refuseIfLate()
        if (!ownership.isClaimed) refuse('noLeader', `${schemasTopic} is not claimed.`)
        if (decision.changes.length > 0) await store.write(decision.changes)
      })
    }
    const { reply, changes } = decision
    const withGroups = caller !== null && ownership.isOpen
    // A commit proves the leadership, and what an id means cannot be out of date.
    const isHit = 'answer' in reply && (name === 'getById' || name === 'getByGuid')
    if (changes.length > 0 || (isHit && !withGroups)) return reply
    await ownership.confirm(store?.leading ?? null, { withGroups })
    await replicas.untilSure()
    if (store === null || replicas.mayWrite(store)) return reply
    return refuse('noLeader', `The leader of ${schemasTopic} has lost the controllers.`)
  }

  /** Null if the topic does not exist. */
  async #open(): Promise<Store | null> {
    const { image, replicas } = this.#options
    const topic = image().topicsByName.get(schemasTopic)
    if (topic === undefined) return null
    const partition = replicas.leader(topic, 0)
    if (typeof partition === 'string') throw new BrokerError(partition, partition)
    const leading = await partition.lead()
    if (this.store?.leading !== leading) this.store = new Store(leading, this.#options)
    return this.store
  }

  #count(principal: string, change: 1 | -1): number {
    const count = (this.#requestCounts.get(principal) ?? 0) + change
    if (count === 0) this.#requestCounts.delete(principal)
    else this.#requestCounts.set(principal, count)
    return count
  }

  #failure(error: unknown): Reply {
    if (error instanceof RegistryError) return { refusal: error.refusal, message: error.message }
    const message = `The registry cannot use ${schemasTopic}: ${(error as Error).message}`
    if (isRetriable(error) || error instanceof ControllerError)
      return { refusal: 'noLeader', message }
    this.#options.logger.warn({ error }, 'a request to the schema registry failed')
    return { refusal: 'store', message }
  }
}

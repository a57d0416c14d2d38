// A consumer of the classic protocol for tests of the coordinator's core. It takes one step at a
// time, and holds partitions as Java's consumer does: an eager one gives all up before it joins, a
// cooperative one when an assignment lacks them.

import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
  decodeConsumerAssignment,
  decodeConsumerSubscription,
} from '@samsa/proto/kafka/consumer-protocol'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { encodeVersioned } from '@samsa/proto/kafka/versioned'
import type { GroupDriver } from './group-driver.ts'

/** What a leader assigns, from what the members own; both in the order of the members. */
export type ClientAssignor = (owned: readonly (readonly number[])[]) => readonly number[][]

export interface ClassicOptions {
  readonly isEager?: boolean
  readonly instanceId?: string
  readonly supports?: readonly string[]
  readonly assign: ClientAssignor
}

interface Response {
  readonly errorCode: number
  readonly generationId: number
  readonly protocolName: string | null
  readonly members?: readonly { readonly memberId: string; readonly metadata: Buffer }[]
  readonly assignment: Buffer
}

const ofTopic = (partitions: Iterable<number>) => [{ topic: 't', partitions: [...partitions] }]
const indexesOf = (topics: readonly { readonly partitions: readonly number[] }[]) =>
  topics.flatMap(({ partitions }) => partitions)

export class ClassicTestMember {
  /** Partitions of the topic t. */
  owned: readonly number[] = []
  lastError = 0
  readonly #driver: GroupDriver
  readonly #name: string
  readonly #options: ClassicOptions
  #next: 'join' | 'sync' | 'heartbeat' = 'join'
  #token: number | null = null
  #joined: Response | null = null

  constructor(driver: GroupDriver, name: string, options: ClassicOptions) {
    this.#driver = driver
    this.#name = name
    this.#options = options
  }

  /** Handles the response to its last request if there is one, or else sends the next request. */
  step(): void {
    if (this.#token === null) {
      this.#token = this.#send()
      return
    }
    const response = this.#driver.responses.get(this.#token) as Response | undefined
    if (response === undefined) return
    this.#token = null
    this.#take(response)
  }

  rejoin(): void {
    this.#next = 'join'
  }

  /** Its connection has closed before the response. */
  disconnect(): void {
    if (this.#token === null || this.#driver.responses.has(this.#token)) return
    this.#token = null
    if (this.#next === 'sync') this.#next = 'join'
  }

  /** A static member keeps its place. */
  close(): void {
    this.owned = []
    if (this.#options.instanceId === undefined) this.#driver.leave(this.#name)
  }

  #send(): number {
    const { isEager, instanceId: groupInstanceId = null, supports = ['sticky'] } = this.#options
    const generationId = this.#joined?.generationId ?? -1
    if (this.#next === 'heartbeat') {
      return this.#driver.heartbeat(this.#name, generationId, groupInstanceId)
    }
    if (this.#next === 'sync') return this.#sync(generationId, groupInstanceId)
    if (isEager) this.owned = []
    const subscription = { topics: ['t'], ownedPartitions: ofTopic(this.owned) }
    const metadata = encodeVersioned(consumerProtocolSubscription, subscription, 1)
    const protocols = supports.map((name) => ({ name, metadata }))
    return this.#driver.join(this.#name, { protocols, groupInstanceId, sessionTimeoutMs: 45_000 })
  }

  #sync(generationId: number, groupInstanceId: string | null): number {
    const members = this.#joined?.members ?? []
    const owned = members.map(({ metadata }) =>
      indexesOf(decodeConsumerSubscription(metadata).ownedPartitions),
    )
    const assigned = members.length === 0 ? [] : this.#options.assign(owned)
    const assignments = members.map(({ memberId }, index) => {
      const assignedPartitions = ofTopic(assigned[index] ?? [])
      const assignment = encodeVersioned(consumerProtocolAssignment, { assignedPartitions }, 1)
      return { memberId, assignment }
    })
    const request = {
      groupId: 'g',
      generationId,
      memberId: this.#driver.memberId(this.#name),
      groupInstanceId,
      protocolType: 'consumer',
      protocolName: this.#joined?.protocolName ?? null,
      assignments,
    }
    const token = this.#driver.newToken()
    return this.#driver.call(this.#name, { type: 'syncGroup', groupId: 'g', token, request })
  }

  #take(response: Response): void {
    const { errorCode } = response
    this.lastError = errorCode
    if (errorCode === errorCodes.UNKNOWN_MEMBER_ID) this.#driver.forget(this.#name)
    if (errorCode === errorCodes.UNKNOWN_MEMBER_ID || errorCode === errorCodes.ILLEGAL_GENERATION) {
      this.owned = []
    }
    if (errorCode !== errorCodes.NONE) {
      this.#next = 'join'
    } else if (this.#next === 'join') {
      this.#joined = response
      this.#next = 'sync'
    } else if (this.#next === 'sync') {
      const before = this.owned
      const { assignment } = response
      this.owned =
        assignment.length === 0
          ? []
          : indexesOf(decodeConsumerAssignment(assignment).assignedPartitions)
      this.#next = before.every((one) => this.owned.includes(one)) ? 'heartbeat' : 'join'
    }
  }
}

/** Deals the partitions out in turn, but moves none that another member still owns. */
export function cooperatively(partitionCount: number): ClientAssignor {
  const all = [...Array(partitionCount).keys()]
  return (owned) =>
    owned.map((own, index) =>
      all
        .filter((partition) => partition % owned.length === index)
        .filter((partition) => own.includes(partition) || !owned.flat().includes(partition)),
    )
}

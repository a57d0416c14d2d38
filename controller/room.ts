// Refuses what would not fit into the heap of a node that has to hold it. Every decision that adds
// something for a client asks here first; what the cluster needs for itself is never refused. Pure.

import { Refusal } from './decision.ts'
import { sumOf } from './image/persistent-map.ts'
import type { BrokerId, MetadataImage, TopicImage } from './image.ts'
import type { NewRecord } from './records/record.ts'

const KiB = 1024
const MiB = 1024 * KiB

/** For the code and tables of an idle broker. */
const idleBytes = 32 * MiB
/** Beyond this, V8's heap may not grow with the memory limit. */
const defaultHeapBytesMax = 2048 * MiB

/**
 * Of a broker's heap after a start, by `npm run bench -- heap` on Node 26, x86-64. Every node has
 * the first two; a broker has the third for each of its replicas, which may become a leader.
 */
const topicBytes = 2 * KiB
const partitionBytes = 300
const replicaBytes = 8_700
/** Likewise, for a user or an ACL with its indexes, but without its `contentBytes`. */
const settingBytes = 1 * KiB

interface Kind {
  readonly what: string
  readonly remedy: string
  /** The rest is for the other kinds, for the state of clients, and for garbage. */
  readonly heapFraction: number
  /** What every node holds. */
  readonly bytesIn: (image: MetadataImage) => number
}

const topics: Kind = {
  what: 'topics and partitions',
  remedy: 'Delete topics, spread the partitions over more brokers',
  heapFraction: 1 / 2,
  bytesIn: (image) => sumOf(image.topicsById, bytesOfTopic) + sumOf(image.tables, bytesOfSetting),
}

const settings: Kind = {
  what: 'users, ACLs, tokens, quotas and configs',
  remedy: 'Delete some',
  heapFraction: 1 / 4,
  bytesIn: (image) =>
    sumOf(image.scramCredentials, bytesOfSetting) +
    sumOf(image.passwordHashes, bytesOfSetting) +
    sumOf(image.accessControlEntries, bytesOfSetting) +
    sumOf(image.delegationTokens, bytesOfSetting) +
    sumOf(image.clientQuotas, bytesOfSetting) +
    sumOf(image.configs, bytesOfConfigs),
}

/** The key of a set of configs has the only copy of its name. */
const bytesOfConfigs = (configs: object, key: string) => bytesOfSetting([key, configs])
const bytesOfTopic = ({ partitions }: TopicImage) => topicBytes + partitions.length * partitionBytes
const bytesOfSetting = (setting: object) => settingBytes + contentBytes(setting)
const lengthOf = ({ length }: readonly number[]) => length

/** A name may have 32,767 characters, and one outside Latin-1 makes each take two bytes. */
function contentBytes(value: unknown): number {
  if (typeof value === 'string') return 2 * value.length
  if (value instanceof Uint8Array) return value.length
  if (typeof value !== 'object' || value === null) return 0
  let bytes = 0
  for (const part of value instanceof Map ? value : Object.values(value)) {
    bytes += contentBytes(part)
  }
  return bytes
}

/** A user may set a heap that is smaller than any that follows from a memory limit. */
const usableOf = (heapBytes: number) => Math.max(heapBytes - idleBytes, heapBytes / 4)

const bytesMaxOf = ({ heapFraction }: Kind, heapBytes: number) => usableOf(heapBytes) * heapFraction

const replicaCountOf = (image: MetadataImage, brokerId: BrokerId) =>
  sumOf(image.replicasByBroker.get(brokerId) ?? new Map(), lengthOf)

interface Holder {
  readonly name: string
  readonly heapBytes: number
  /** -1 for the controller. */
  readonly brokerId: BrokerId
  replicaCount: number
}

/** The free memory during one decision: it counts what the request has taken so far. */
export class Room {
  readonly #image: MetadataImage
  readonly #holders: readonly Holder[]
  readonly #usedBytes = new Map<Kind, number>()

  constructor(image: MetadataImage) {
    this.#image = image
    const { controllerId, controllers, brokers } = image
    // Only the active controller counts: the metadata also has those that were removed long ago.
    const { heapBytes = Infinity } = controllers.get(controllerId) ?? {}
    this.#holders = [
      ...Array.from(brokers.values(), ({ id, heapBytes = Infinity }) => {
        const replicaCount = replicaCountOf(image, id)
        return { name: `broker ${id}`, heapBytes, brokerId: id, replicaCount }
      }),
      { name: `controller ${controllerId}`, heapBytes, brokerId: -1, replicaCount: 0 },
    ]
  }

  /** For the records of a new topic, or of new partitions. Like all below, it throws a Refusal. */
  takeForPartitions(records: readonly NewRecord[]): void {
    const partitions = records.filter((record) => record.type === 'partition')
    const topicCount = records.filter(({ type }) => type === 'topic').length
    const bytes = topicCount * topicBytes + partitions.length * partitionBytes
    const brokerIds = partitions.flatMap(({ replicas }) => replicas)
    this.#take(topics, bytes, brokerIds)
  }

  /** For a further replica on each of these brokers. */
  takeForReplicas(brokerIds: readonly BrokerId[]): void {
    this.#take(topics, 0, brokerIds)
  }

  /** For a new user, ACL, token, quota or set of configs. One that exists can always be changed. */
  takeForSetting(setting: object): void {
    this.#take(settings, bytesOfSetting(setting))
  }

  #take(kind: Kind, bytes: number, brokerIds: readonly BrokerId[] = []): void {
    const usedBytes = (this.#usedBytes.get(kind) ?? kind.bytesIn(this.#image)) + bytes
    const added = Map.groupBy(brokerIds, (id) => id)
    const addedTo = ({ brokerId }: Holder) => added.get(brokerId)?.length ?? 0
    for (const holder of this.#holders) {
      // Replicas can be moved off a broker that is over its limit.
      if (bytes === 0 && addedTo(holder) === 0) continue
      const replicaCount = kind === topics ? holder.replicaCount + addedTo(holder) : 0
      const neededBytes = usedBytes + replicaCount * replicaBytes
      if (neededBytes > bytesMaxOf(kind, holder.heapBytes)) throw noRoom(kind, holder, neededBytes)
    }
    this.#usedBytes.set(kind, usedBytes)
    for (const holder of this.#holders) holder.replicaCount += addedTo(holder)
  }
}

function noRoom(kind: Kind, { name, heapBytes }: Holder, neededBytes: number): Refusal {
  const mebibytesMax = Math.floor(bytesMaxOf(kind, heapBytes) / MiB)
  return new Refusal(
    'POLICY_VIOLATION',
    `The memory of ${name} for ${kind.what} is ${mebibytesMax} MiB, and they would take ` +
      `${Math.ceil(neededBytes / MiB)} MiB. ${kind.remedy}, or ` +
      `${moreMemory(kind, heapBytes, neededBytes)}.`,
  )
}

/** Up to a point the heap is a fixed part of the node's limit, however many brokers that has. */
function moreMemory(kind: Kind, heapBytes: number, neededBytes: number): string {
  const neededHeapBytes = idleBytes + neededBytes / kind.heapFraction
  if (neededHeapBytes > defaultHeapBytesMax) {
    const flag = `--max-old-space-size=${Math.ceil(neededHeapBytes / MiB)}`
    return `give its node the memory for a larger heap, and NODE_OPTIONS=${flag} or more`
  }
  const percent = Math.ceil(100 * (neededHeapBytes / heapBytes - 1))
  return `raise the memory limit of its node by at least ${percent}%`
}

export interface Overload {
  /** How many of its replicas the broker can open. */
  readonly replicaCountMax: number
  /** How to get the memory for all of them. */
  readonly remedy: string
}

/**
 * Null unless the broker's replicas would fill its whole heap, as after its limit was lowered. One
 * that is merely beyond the point of refusals opens them all.
 */
export function overloadOf(
  image: MetadataImage,
  { id, heapBytes }: { readonly id: BrokerId; readonly heapBytes: number },
): Overload | null {
  const metadataBytes = topics.bytesIn(image)
  const neededBytes = metadataBytes + replicaCountOf(image, id) * replicaBytes
  if (neededBytes <= usableOf(heapBytes)) return null
  return {
    replicaCountMax: Math.floor((bytesMaxOf(topics, heapBytes) - metadataBytes) / replicaBytes),
    remedy: moreMemory(topics, heapBytes, neededBytes),
  }
}

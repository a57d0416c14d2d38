// Compares the source's vhosts, exchanges, queues, bindings and policies with this cluster's, and
// finds the changes that a mirror may make. What is this cluster's own, or promoted, stays. Pure.

import { describedDefinition } from '@samsa/controller/mirrors/definitions'
import type { RecordOf } from '@samsa/controller/records/record'
import {
  type Definition,
  defaultVhost,
  definitionKey,
  isReplaceable,
  reservedPrefix,
} from '@samsa/controller/topology/definitions'
import { removalOf } from '@samsa/controller/topology/state'

export interface Comparison {
  readonly theirs: readonly Definition[]
  /** Of the source's own mirrors. */
  readonly theirMirrorIds: readonly string[]
  readonly ours: ReadonlyMap<string, Definition>
  readonly mirrorId: string
  /** `settled`: it was mirrored, and does not follow any more. Null: it is not mirrored. */
  readonly topicOf: (name: string) => { id: string; sourceId: string } | 'settled' | null
}

export interface DefinitionChanges {
  /** In order; within a step none refers to another. */
  readonly steps: Definition[][]
  readonly leftOut: string[]
}

/** Each refers only to earlier ones. Policies come first, so that no queue begins without its own. */
const types = ['vhost', 'userSetting', 'policy', 'exchange', 'queue', 'binding'] as const

export function definitionChanges(comparison: Comparison): DefinitionChanges {
  const { theirs, ours } = comparison
  const choice = new Choice(comparison)
  const leftOut: string[] = []
  for (const type of types) {
    for (const one of theirs) {
      const why = one.type === type ? choice.consider(one) : null
      if (why !== null) leftOut.push(`${describedDefinition(one)}: ${why}`)
    }
  }
  const { desired, fixed } = choice
  const gone = [...ours].flatMap(([key, one]) => {
    const next = desired.get(key)
    const stays = fixed.has(key) || next?.id === one.id || (next && isReplaceable(one))
    return stays ? [] : removalOf(one)
  })
  const changed = [...desired].flatMap(([key, one]) => (isSame(one, ours.get(key)) ? [] : one))
  const steps = [
    ...types.toReversed().map((type) => gone.filter((one) => one.type === type)),
    ...types.map((type) => changed.filter((one) => one.type === type)),
  ]
  return { steps: steps.filter((step) => step.length > 0), leftOut }
}

/** Under one id, only the arguments of a vhost and the declarer of a queue change. */
function isSame(a: Definition, b: Definition | undefined): boolean {
  if (a.id !== b?.id || !a.arguments.equals(b.arguments)) return false
  if (a.type !== 'queue' || b.type !== 'queue') return true
  return a.declarer === b.declarer && a.declarerHost === b.declarerHost
}

const keyOf = (type: Definition['type'], vhost: string, name = '') =>
  definitionKey({ type, vhost, name })

function endsOf({ vhost, source, destination, isToQueue }: RecordOf<'binding'>) {
  return [
    keyOf('exchange', vhost, source),
    keyOf(isToQueue ? 'queue' : 'exchange', vhost, destination),
  ] as const
}

class Choice {
  /** What the mirror is to have, by key. */
  readonly desired = new Map<string, Definition>()
  /** The keys of what it must not touch: all that is not its own, and what that depends on. */
  readonly fixed = new Set<string>()
  readonly #provided: Comparison
  readonly #withOwnQueues = new Set<string>()

  constructor(provided: Comparison) {
    this.#provided = provided
    for (const [key, one] of provided.ours) {
      const isSettled = one.type === 'queue' && typeof provided.topicOf(one.topic) === 'string'
      if (isSettled || !this.#isFollowed(one)) this.fixed.add(key)
      if (one.type === 'queue' && !this.#isFollowed(one)) this.#withOwnQueues.add(one.vhost)
    }
    const needed: string[] = []
    for (const [key, one] of provided.ours) {
      const ends = one.type === 'binding' ? endsOf(one) : []
      const isToFixed = one.type === 'binding' && one.isToQueue && this.fixed.has(endsOf(one)[1])
      if (isToFixed || this.fixed.has(key)) needed.push(key, keyOf('vhost', one.vhost), ...ends)
    }
    for (const key of needed) if (provided.ours.has(key)) this.fixed.add(key)
  }

  #isFollowed({ mirrorId }: Definition): boolean {
    return mirrorId !== '' && mirrorId === this.#provided.mirrorId
  }

  /** Returns why it is left out; null if it follows, is here already, or is settled. */
  consider(theirs: Definition): string | null {
    const { ours, theirMirrorIds, topicOf } = this.#provided
    const key = definitionKey(theirs)
    const present = ours.get(key)
    const topic = theirs.type === 'queue' ? topicOf(theirs.topic) : null
    if (topic === 'settled') return null
    if (this.fixed.has(key) && !(present?.id === theirs.id && this.#isFollowed(present))) {
      const isEqual = present?.id === theirs.id || theirs.type === 'vhost'
      return isEqual ? null : 'this cluster has its own'
    }
    // A queue's topic is mirrored in one direction only, so neither it nor its bindings come back.
    const isOfQueue = theirs.type === 'queue' || (theirs.type === 'binding' && theirs.isToQueue)
    if (!isOfQueue && theirMirrorIds.includes(theirs.mirrorId)) {
      return 'the source has it from a mirror of its own'
    }
    const vhost = keyOf('vhost', theirs.vhost)
    if (theirs.type !== 'vhost' && theirs.vhost !== defaultVhost && !this.#willHave(vhost)) {
      return 'its vhost is left out'
    }
    if (theirs.type === 'binding') return this.#considerBinding(key, theirs)
    if (theirs.type === 'queue') {
      if (topic?.sourceId !== theirs.topicId) return `its topic ${theirs.topic} is not mirrored`
      this.desired.set(key, { ...theirs, topicId: topic.id })
    } else if (theirs.type === 'vhost') {
      // With another id, brokers would take the vhost for deleted.
      this.desired.set(key, { ...theirs, id: present?.id ?? theirs.id })
    } else if (
      theirs.type === 'policy' &&
      present?.id !== theirs.id &&
      this.#withOwnQueues.has(theirs.vhost)
    ) {
      if (present !== undefined) this.fixed.add(key)
      return "it could apply to this cluster's own queues"
    } else this.desired.set(key, theirs)
    return null
  }

  #considerBinding(key: string, binding: RecordOf<'binding'>): string | null {
    const [source, destination] = endsOf(binding)
    const has = (end: string, name: string, id: string) =>
      this.#willHave(end)?.id === id ||
      (name.startsWith(reservedPrefix) && end.startsWith('exchange'))
    // A queue that does not follow is reported by itself.
    if (binding.isToQueue && this.desired.get(destination)?.id !== binding.destinationId)
      return null
    const isWhole =
      has(source, binding.source, binding.sourceId) &&
      has(destination, binding.destination, binding.destinationId)
    if (isWhole) this.desired.set(key, binding)
    return isWhole ? null : 'its exchange is left out'
  }

  #willHave(key: string): Definition | undefined {
    return this.desired.get(key) ?? (this.fixed.has(key) ? this.#provided.ours.get(key) : undefined)
  }
}

/** What a failing back gives to the mirror: all but the queues that stay, with their bindings. */
export function definitionsToTakeOver(
  ours: ReadonlyMap<string, Definition>,
  provided: { readonly otherMirrorIds: readonly string[]; readonly topics: ReadonlySet<string> },
): Definition[] {
  const stays = (one: Definition | undefined) =>
    one?.type === 'queue' && !provided.topics.has(one.topic)
  return [...ours.values()].filter((one) => {
    if (one.mirrorId !== '' && provided.otherMirrorIds.includes(one.mirrorId)) return false
    return !stays(one.type === 'binding' ? ours.get(endsOf(one)[1]) : one)
  })
}

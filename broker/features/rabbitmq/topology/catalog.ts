// What this broker knows of the topology, indexed for routing. Only store.ts changes it, one
// definition at a time and in any order: bindings name their ends by id, and lead nowhere without
// them. Pure.

import {
  type Definition,
  defaultVhost,
  definitionKey,
} from '@samsa/controller/topology/definitions'
import { limitText } from '../../../config/memory-budgets.ts'
import { SetMap } from '../../../runtime/set-map.ts'
import { preconditionFailed } from '../errors.ts'
import { HashIndex } from '../routing/hash-index.ts'
import { HeaderIndex } from '../routing/header-index.ts'
import { TopicTrie } from '../routing/topic-trie.ts'
import { hashType } from './arguments.ts'
import {
  bindingOf,
  builtInExchanges,
  exchangeOf,
  exchangeUnder,
  policyOf,
  queueOf,
  queueUnder,
} from './effective.ts'
import {
  clusterBytesMax,
  clusterHeapFraction,
  perVhostMax,
  vhostBytesMax,
  vhostsMax,
} from './limits.ts'
import type { Binding, Exchange, Policy, Queue } from './model.ts'
import { type PolicyRole, roleOf, winnerFor, winnersAfter } from './policies.ts'
import { UserSettings } from './user-settings.ts'
import { settingsIn } from './vhost-settings.ts'

export interface QueueFollower {
  /** It is new, or has another policy. */
  set(queue: Queue): void
  remove(id: string): void
}

/** The contents of a vhost, by name. */
class Scope {
  readonly exchange = new Map<string, Exchange>()
  readonly queue = new Map<string, Queue>()
  readonly binding = new Map<string, Binding>()
  readonly policy = new Map<string, Policy>()
  bytes = 0
}

type KeyIndex = SetMap<Binding> | TopicTrie<Binding> | HeaderIndex<Binding> | HashIndex<Binding>

/** An estimate: decoded fields are objects, and each word of a pattern is a node of a trie. */
function bytesOf(definition: Definition): number {
  const words = definition.type === 'binding' ? definition.routingKey.split('.').length : 2
  // The few arguments of a vhost change in place.
  const argumentsBytes = definition.type === 'vhost' ? 0 : definition.arguments.length
  return 256 * (1 + words) + 16 * argumentsBytes
}

/** Returns the target itself if its policy stays. */
function under(
  target: Queue | Exchange,
  role: PolicyRole,
  winner: (role: PolicyRole) => Policy | null,
): Queue | Exchange {
  if (target.kind === 'exchange' && role !== 'policy') return target
  const policy = winner(role)
  if (target.kind === 'queue') {
    return policy === target[role] ? target : queueUnder({ ...target, [role]: policy })
  }
  return policy === target.policy ? target : exchangeUnder(policy, target)
}

export class Catalog {
  readonly users = new UserSettings()
  readonly #followers: readonly QueueFollower[]
  readonly #definitions = new Map<string, Definition>()
  readonly #scopes = new Map<string, Scope>()
  readonly #queues = new Map<string, Queue>()
  readonly #exchanges = new Map<string, Exchange>()
  readonly #bySource = new SetMap<Binding>()
  readonly #byDestination = new SetMap<Binding>()
  readonly #keyIndexes = new Map<string, KeyIndex>()
  /** Ids of exclusive queues. */
  readonly #byConnection = new SetMap<string>()
  #bytes = 0

  constructor(followers: readonly QueueFollower[]) {
    this.#followers = followers
    this.#scopeOf(defaultVhost)
  }

  definition(type: Definition['type'], vhost: string, name = ''): Definition | undefined {
    return this.#definitions.get(definitionKey({ type, vhost, name }))
  }

  get queueCount(): number {
    return this.#queues.size
  }

  hasVhost(vhost: string): boolean {
    return vhost === defaultVhost || this.definition('vhost', vhost) !== undefined
  }

  vhosts(): string[] {
    return [...this.#scopes.keys()].filter((vhost) => this.hasVhost(vhost))
  }

  exchange(vhost: string, name: string): Exchange | undefined {
    return this.#scopes.get(vhost)?.exchange.get(name)
  }

  queue(vhost: string, name: string): Queue | undefined {
    return this.#scopes.get(vhost)?.queue.get(name)
  }

  exchangeById(id: string): Exchange | undefined {
    return this.#exchanges.get(id)
  }

  queueById(id: string): Queue | undefined {
    return this.#queues.get(id)
  }

  exchanges(vhost: string): Exchange[] {
    return [...(this.#scopes.get(vhost)?.exchange.values() ?? [])]
  }

  queues(vhost: string): Queue[] {
    return [...(this.#scopes.get(vhost)?.queue.values() ?? [])]
  }

  /** Connections of different nodes can have the same id. */
  exclusiveQueues(connectionId: string): Queue[] {
    return [...this.#byConnection.get(connectionId)].flatMap((id) => this.#queues.get(id) ?? [])
  }

  bindings(vhost: string): Binding[] {
    return [...(this.#scopes.get(vhost)?.binding.values() ?? [])]
  }

  policies(vhost: string): Policy[] {
    return [...(this.#scopes.get(vhost)?.policy.values() ?? [])]
  }

  bindingsFrom(id: string): ReadonlySet<Binding> {
    return this.#bySource.get(id)
  }

  bindingsTo(id: string): ReadonlySet<Binding> {
    return this.#byDestination.get(id)
  }

  /** Made for an exchange's first message, and kept up to date from then on. */
  keyIndex({ id, routing }: Exchange): KeyIndex {
    let index = this.#keyIndexes.get(id)
    if (index !== undefined) return index
    if (routing === 'headers') index = new HeaderIndex<Binding>()
    else if (routing === hashType) index = new HashIndex<Binding>()
    else index = routing === 'topic' ? new TopicTrie<Binding>() : new SetMap<Binding>()
    for (const binding of this.bindingsFrom(id)) index.add(binding.routingKey, binding)
    if (this.#exchanges.has(id)) this.#keyIndexes.set(id, index)
    return index
  }

  checkRoom(definition: Definition, heapBytesMax: number): void {
    const { type, vhost, name } = definition
    if (this.definition(type, vhost, name) !== undefined) return
    const scope = this.#scopes.get(vhost) ?? new Scope()
    const check = (used: number, max: number, limit: string) => {
      if (used >= max)
        throw preconditionFailed(`cannot declare ${type}: ${limit} (${max}) is reached`)
    }
    if (type === 'vhost') check(this.#scopes.size, vhostsMax, 'vhost limit')
    else if (type !== 'userSetting')
      check(scope[type].size, perVhostMax[type], `${type} limit in vhost '${vhost}'`)
    if (type === 'queue') {
      const own = settingsIn(this.definition('vhost', vhost))['max-queues'] ?? Infinity
      check(scope.queue.size, own, `queue limit in vhost '${vhost}'`)
    }
    check(scope.bytes, vhostBytesMax, `memory limit for definitions in vhost '${vhost}'`)
    check(this.#bytes, clusterBytesMax, 'memory limit for definitions')
    const bytesMax = heapBytesMax * clusterHeapFraction
    if (this.#bytes < bytesMax) return
    throw preconditionFailed(
      `cannot declare ${type}: the memory for definitions (${limitText(bytesMax)}) is used up: ` +
        "delete exchanges or bindings, or raise the brokers' memory limit",
    )
  }

  /** `nodeId` owns it, unless it is stored. Returns the definition that it replaces, if any. */
  set(key: string, after: Definition | undefined, nodeId: number | null): Definition | undefined {
    const before = this.#definitions.get(key)
    const either = after ?? before
    if (before?.type === 'vhost' && after?.id === before.id) this.#definitions.set(key, after)
    if (either === undefined || before?.id === after?.id) return undefined
    if (after === undefined) this.#definitions.delete(key)
    else this.#definitions.set(key, after)
    const scope = this.#scopeOf(either.vhost)
    if (before !== undefined) this.#remove(scope, before)
    if (after !== undefined) this.#add(scope, after, nodeId)
    // In one step, so that no queue is without its policy while that is replaced.
    if (either.type === 'policy') this.#reconsider(scope, either.name)
    const growth = (after ? bytesOf(after) : 0) - (before ? bytesOf(before) : 0)
    scope.bytes += growth
    this.#bytes += growth
    if (scope.bytes === 0 && either.vhost !== defaultVhost) {
      for (const { id } of scope.exchange.values()) this.#forgetExchange(id)
      this.#scopes.delete(either.vhost)
    }
    return before
  }

  #scopeOf(vhost: string): Scope {
    let scope = this.#scopes.get(vhost)
    if (scope !== undefined) return scope
    scope = new Scope()
    this.#scopes.set(vhost, scope)
    for (const exchange of builtInExchanges(vhost)) this.#put(scope, exchange)
    return scope
  }

  #add(scope: Scope, record: Definition, nodeId: number | null): void {
    if (record.type === 'policy') scope.policy.set(record.name, policyOf(record))
    else if (record.type === 'userSetting') this.users.add(record)
    else if (record.type === 'binding') {
      const binding = bindingOf(record)
      scope.binding.set(binding.name, binding)
      this.#index('add', binding)
    } else if (record.type !== 'vhost') {
      const created = record.type === 'queue' ? queueOf(record, nodeId) : exchangeOf(record)
      const winner = (role: PolicyRole) => winnerFor(created, scope.policy.values(), role)
      this.#put(scope, under(under(created, 'policy', winner), 'operatorPolicy', winner))
    }
  }

  #remove(scope: Scope, record: Definition): void {
    const { type, name, id } = record
    if (type === 'vhost') return
    if (type === 'userSetting') return this.users.remove(record)
    const binding = type === 'binding' ? scope.binding.get(name) : undefined
    const queue = this.#queues.get(id)
    scope[type].delete(name)
    this.#queues.delete(id)
    this.#forgetExchange(id)
    if (binding !== undefined) this.#index('delete', binding)
    if (queue?.isExclusive) this.#byConnection.delete(queue.exclusiveTo, id)
    if (queue !== undefined) for (const follower of this.#followers) follower.remove(id)
  }

  #forgetExchange(id: string): void {
    this.#exchanges.delete(id)
    this.#keyIndexes.delete(id)
  }

  #index(change: 'add' | 'delete', binding: Binding): void {
    this.#bySource[change](binding.sourceId, binding)
    this.#byDestination[change](binding.destinationId, binding)
    this.#keyIndexes.get(binding.sourceId)?.[change](binding.routingKey, binding)
  }

  #put(scope: Scope, target: Queue | Exchange): void {
    if (target.kind === 'exchange') {
      scope.exchange.set(target.name, target)
      this.#exchanges.set(target.id, target)
      return
    }
    scope.queue.set(target.name, target)
    this.#queues.set(target.id, target)
    if (target.isExclusive) this.#byConnection.add(target.exclusiveTo, target.id)
    for (const follower of this.#followers) follower.set(target)
  }

  #reconsider(scope: Scope, name: string): void {
    const winnerOf = winnersAfter(name, [...scope.policy.values()])
    for (const target of [...scope.exchange.values(), ...scope.queue.values()]) {
      const changed = under(target, roleOf(name), () => winnerOf(target))
      if (changed !== target) this.#put(scope, changed)
    }
  }
}

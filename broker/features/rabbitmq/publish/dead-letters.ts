// Routes the messages that queues give up. A stored queue keeps those that a target has not taken,
// and offers them again; the others get one attempt.

import type { Controller } from '@samsa/controller/controller'
import type { MessageRecord } from '@samsa/proto/amqp/records'
import type { DeadMessage, QueueSpec } from '../../../queues/push/types.ts'
import type { LetterCopies, LetterRefusal } from '../../../queues/share-partition/dispatch-types.ts'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import type { Catalog } from '../topology/catalog.ts'
import type { Declarers } from '../topology/declarers.ts'
import type { Queue } from '../topology/model.ts'
import type { Copies, OnOutcome, Target } from './copies.ts'
import { slowTargetMs } from './limits.ts'
import type { MqttSide } from './mqtt-target.ts'
import { type Miss, missesOf, type Offers } from './offers.ts'
import { type Routed, storedMessage } from './stored.ts'
import { targetsOfStored } from './targets.ts'
import { TurnLines } from './turn-lines.ts'
import { deadLetterOf } from './x-death.ts'

export interface DeadLettersOptions {
  readonly catalog: Catalog
  readonly declarers: Pick<Declarers, 'whyDeadLettersWait'>
  readonly controller: Pick<Controller, 'image'>
  /** Resolves when the catalog has the queues of all nodes. */
  readonly ready: () => Promise<unknown>
  readonly offers: Pick<Offers, 'offer'>
  /** For letters that no queue keeps. */
  readonly copies: Pick<Copies, 'add'>
  readonly mqtt: Pick<MqttSide, 'rules'>
  readonly clock: Clock
  readonly timers: Timers
}

interface Letter {
  readonly message: Routed
  readonly targets: readonly Target[]
}

export class DeadLetters {
  readonly #options: DeadLettersOptions
  readonly #turns = new TurnLines()

  constructor(options: DeadLettersOptions) {
    this.#options = options
  }

  /** See `QueueUser.writeDeadLetters`. */
  async write(
    { id }: QueueSpec,
    messages: readonly DeadMessage[],
    blocked: ReadonlySet<string>,
  ): Promise<LetterRefusal[]> {
    const { catalog, ready, timers } = this.#options
    await ready()
    const queue = catalog.queueById(id)
    if (queue === undefined) return []
    const why = this.#options.declarers.whyDeadLettersWait(queue)
    if (why !== null)
      return messages.map(({ record: { offset } }) => ({
        offset,
        obstacle: `declarer of ${id}`,
        why,
      }))
    const late = Promise.withResolvers<null>()
    let timer: { cancel(): void } | undefined
    const writeOne = async (dead: DeadMessage) => {
      // Only now, because the wait for turns says nothing about a target.
      if (dead === messages.at(-1)) timer = timers.schedule(slowTargetMs, () => late.resolve(null))
      const letter = this.#letterOf(queue, dead)
      const [miss] =
        dead.copies === undefined
          ? await missesOf(this.#options.copies, letter.message, letter.targets)
          : await this.#offer(letter, dead.copies, { blocked, late: late.promise })
      return miss === undefined ? [] : [this.#refusalOf(dead.record.offset, miss)]
    }
    const writes = messages.map((dead) => this.#turns.run(id, () => writeOne(dead)))
    return (await Promise.all(writes).finally(() => timer?.cancel())).flat()
  }

  /** For a record that the queue has not taken. Resolves with whether its letter is stored. */
  async divert(queue: Queue, refused: MessageRecord, reason: DeadMessage['reason']) {
    if (this.#options.declarers.whyDeadLettersWait(queue) !== null) return false
    const record = { ...refused, offset: -1 }
    const misses = await this.#turns.run(queue.id, () => {
      const { message, targets } = this.#letterOf(queue, { record, partition: 0, reason })
      return missesOf(this.#options.copies, message, targets)
    })
    return misses.length === 0
  }

  /** As in RabbitMQ, a dead letter without a route is dropped. */
  #letterOf({ name, vhost, deadLetters }: Queue, dead: DeadMessage): Letter {
    const { catalog, mqtt, clock } = this.#options
    const { record, reason, partition } = dead
    const original = storedMessage(record, { queue: name, partition, offset: record.offset })
    if (deadLetters === null) return { message: original, targets: [] }
    const letter = deadLetterOf(
      original,
      { queue: name, reason, nowMs: clock.nowMs() },
      deadLetters,
    )
    const message = dead.isRepeat === true ? { ...letter, isRepeat: true } : letter
    const exchange = catalog.exchange(vhost, letter.exchange)
    return { message, targets: targetsOfStored(catalog, mqtt.rules(), exchange, message) }
  }

  /** Writes only what is missing. A write that is `late` goes on, and its target counts as full. */
  async #offer(
    { message, targets }: Letter,
    copies: LetterCopies,
    { blocked, late }: { readonly blocked: ReadonlySet<string>; readonly late: Promise<null> },
  ): Promise<Miss[]> {
    const missing = () => targets.filter(({ id }) => copies.get(id) !== 'stored')
    const offered = missing().filter(({ id }) => !blocked.has(id) && copies.get(id) !== 'writing')
    const isRepeat = offered.some(({ id }) => copies.get(id) === 'doubtful')
    for (const { id } of offered) copies.set(id, 'writing')
    const invalid = new Set<Target>()
    const onOutcome: OnOutcome = (outcome, target) => {
      if (outcome === 'invalid') invalid.add(target)
      if (outcome === 'stored' || outcome === 'diverted') copies.set(target.id, 'stored')
      else if (outcome === 'failed' || isRepeat) copies.set(target.id, 'doubtful')
      else copies.delete(target.id)
    }
    const marked = isRepeat ? { ...message, isRepeat } : message
    await Promise.race([this.#options.offers.offer(marked, offered, onOutcome), late])
    const all = missing().map(
      (target): Miss => ({ target, outcome: invalid.has(target) ? 'invalid' : 'full' }),
    )
    // The letter first waits for the targets that may yet take it.
    return all.sort((a, b) => Number(a.outcome === 'invalid') - Number(b.outcome === 'invalid'))
  }

  #refusalOf(offset: number, { target, outcome }: Miss): LetterRefusal {
    const named = target.kind === 'mqtt' ? "MQTT's topic" : `${target.kind} '${target.name}'`
    if (outcome !== 'invalid') {
      return { offset, obstacle: target.id, why: `${named} is full or unavailable` }
    }
    const { controller } = this.#options
    const { definitions, configs } = controller.image()
    return {
      offset,
      obstacle: `${target.id} as it is`,
      why:
        `${named} refuses a dead letter for its size or content: raise that limit, ` +
        'give the dead letters another route, or purge their queue',
      hasChanged: () => {
        const now = controller.image()
        return now.definitions !== definitions || now.configs !== configs
      },
    }
  }
}

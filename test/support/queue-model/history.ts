// One random history of a queue: draws what producers, a worker and an operator do, does it on a
// real node, and compares with the two models. Times are either over before the next step or never,
// so no result depends on the machine's speed.

import { deadLetterHeaders, headerText } from '@samsa/proto/record/dead-letter'
import type { DecodedRecord } from '@samsa/proto/record/records'
import { Random } from '../../simulation/shared/random.ts'
import type { TestNode } from '../node.ts'
import type { Acquired, Response } from '../share-worker.ts'
import { drawBatch, drawRules } from './draws.ts'
import { demand, GroupModel, type Letter } from './group-model.ts'
import { type Arrival, HeldModel, type Message } from './held-model.ts'
import { eventually, RealQueue } from './real-queue.ts'

const rounds = 3
const stepsPerRound = 14

/** `name` is that of the topics and the group. Rejects with the broken promise and the steps. */
export async function runHistory(node: TestNode, name: string, seed: number): Promise<void> {
  const history = new History(new RealQueue(node, await node.connect(), name), new Random(seed))
  try {
    await history.run()
  } catch (cause) {
    const steps = history.steps.join('\n')
    throw new Error(`${String(cause)}\nSAMSA_QUEUE_SEED=${seed} repeats this:\n${steps}`, { cause })
  }
}

class History {
  readonly steps: string[] = []
  readonly #real: RealQueue
  readonly #random: Random
  /** How much a fetch finds depends on timing, which must not change the other draws. */
  readonly #ofWorker: Random
  readonly #held = new HeldModel()
  readonly #group: GroupModel
  #locked: Acquired[] = []
  readonly #written = new Set<Letter>()
  readonly #redriven = new Set<Letter>()
  #mayRestart = true

  constructor(real: RealQueue, random: Random) {
    this.#real = real
    this.#random = random
    this.#ofWorker = random.fork()
    this.#group = new GroupModel(drawRules(random))
  }

  async run(): Promise<void> {
    const kinds = [{}, { 'cleanup.policy': 'compact' }, { 'queue.enable': 'true' }]
    await this.#real.create(this.#note('letters', this.#random.pick(kinds)))
    for (let round = 0; round < rounds; round++) {
      this.#group.rules = this.#note('rules', drawRules(this.#random))
      await this.#real.configure(this.#group.rules)
      // The group starts at `latest`, which its first fetch fixes.
      if (round === 0) await this.#finishAll()
      else if (this.#random.chance(0.7)) await this.#redrive()
      for (let step = 0; step < stepsPerRound; step++) await this.#step()
      await this.#finishAll()
    }
    await this.#real.worker.leave()
  }

  #note<T>(what: string, detail: T): T {
    this.steps.push(`${what} ${JSON.stringify(detail)}`)
    return detail
  }

  #step(): Promise<void> {
    const drawn = this.#random.next()
    if (drawn < 0.45) return this.#produce()
    if (drawn < 0.87) return this.#work(['accept', 'release', 'release', 'reject', null])
    if (drawn < 0.93) return this.#crash()
    return drawn < 0.97 ? this.#grow() : this.#restart()
  }

  async #produce(partition = this.#random.integer(0, this.#real.partitions - 1)): Promise<void> {
    const { isQueue } = this.#group.rules
    const batch = drawBatch(this.#random, { prefix: `m${this.steps.length}`, partition, isQueue })
    const compression = this.#random.pick(['none', 'gzip', 'lz4', 'zstd', 'snappy'] as const)
    const ending = this.#random.pick(['none', 'none', 'commit', 'abort'] as const)
    this.#note(
      `send ${compression} ${ending}`,
      batch.map((one) => Object.values(one).join(' ')),
    )
    const arrivals = this.#held.send(batch, Date.now(), ending === 'abort')
    await this.#real.send(batch, { compression }, ending)
    await this.#arrive(arrivals)
  }

  /** Waits until a consumer has got these records; it must get no others. */
  async #arrive(arrivals: readonly Arrival[]): Promise<void> {
    const missing = [...arrivals]
    let latestMs = 0
    await eventually(`the records ${missing.map(({ id }) => id).join()}`, async () => {
      for (let partition = 0; partition < this.#real.partitions; partition++) {
        for (const record of await this.#real.readOn(this.#real.topics.queue, partition)) {
          const { offset, timestampMs } = record
          const value = String(record.value)
          const at = missing.findIndex(({ id }) => id === value)
          const [message] = at < 0 ? [] : missing.splice(at, 1)
          demand(message !== undefined, `${value} arrived, and was not due or had come before`)
          demand(message.via === 'later' || message.partition === partition, `${value} has moved`)
          demand(timestampMs >= message.dueMs, `${value} arrived early`)
          demand((record.key?.toString() ?? null) === message.key, `${value} has another key`)
          this.#group.add(partition, offset, message)
          latestMs = Math.max(latestMs, Number(timestampMs))
        }
      }
      // Then a time to live of 0 has passed.
      return missing.length === 0 && Date.now() > latestMs
    })
  }

  /** One fetch. Null among the answers keeps a record for later. */
  async #work(responses: readonly (Response | null)[]): Promise<void> {
    const recordsMax = this.#ofWorker.pick([1, 3, 3, 50])
    const acquired = await this.#real.worker.fetch(recordsMax, 0)
    const places = acquired.map(({ partition, offset }) => `${partition}:${offset}`)
    if (places.length > 0) this.#note(`fetch ${recordsMax}`, places)
    this.#group.fetched(acquired, recordsMax, performance.now())
    this.#locked.push(...acquired)
    await this.#respond(() => this.#ofWorker.pick(responses))
  }

  async #respond(choose: (acquired: Acquired) => Response | null): Promise<void> {
    const given: [Acquired, Response][] = []
    for (const one of this.#locked.splice(0)) {
      const response = choose(one)
      if (response === null) this.#locked.push(one)
      else given.push([one, response])
    }
    if (given.length === 0) return
    this.#note(
      'answer',
      given.map(([one, response]) => `${one.partition}:${one.offset} ${response}`),
    )
    for (const [one, response] of given) this.#group.onResponse(one, response, performance.now())
    await this.#real.worker.respond(given)
  }

  async #crash(): Promise<void> {
    this.#note('crash', this.#locked.length)
    await this.#real.worker.leave()
    this.#locked = []
    this.#group.left()
    await this.#real.worker.join()
    // A restart could forget that the last delivery has happened.
    await this.#lettersCome(({ reason }) => reason === 'delivery_limit')
  }

  async #grow(): Promise<void> {
    await this.#heldAreShown('queue')
    const error = this.#note('grow', await this.#real.grow())
    const isExcused = error === 'POLICY_VIOLATION' && this.#held.pendingIn('queue') > 0
    demand(error === 'NONE' || isExcused, `the topic did not grow: ${error}`)
    await this.#produce(this.#real.partitions - 1)
    await this.#real.worker.join()
  }

  /** At most once, because it takes as long as the rest. */
  async #restart(): Promise<void> {
    // An ordered group would wait for the length of a lock.
    if (!this.#mayRestart || this.#group.rules.isOrdered) return
    this.#mayRestart = false
    const { deliveryLimit } = this.#group.rules
    await this.#respond(({ deliveryCount }) => (deliveryCount >= deliveryLimit ? 'release' : null))
    this.#note('restart', this.#locked.length)
    await this.#real.restart()
    this.#locked = []
    this.#group.restarted()
    await this.#real.worker.join()
    // Dead letters wait for the first fetch.
    await this.#work([null])
  }

  async #redrive(): Promise<void> {
    const letters = this.#group.letters.filter((letter) => !this.#redriven.has(letter))
    this.#note('redrive', letters.length)
    await this.#real.redrive()
    // The second run must send nothing.
    await this.#real.redrive()
    for (const letter of letters) this.#redriven.add(letter)
    const fresh = { via: 'queue', ttl: 'none', isOld: false, isAborted: false, dueMs: 0 } as const
    await this.#arrive(
      letters.map(({ entry: { message, partition } }) => ({ ...message, ...fresh, partition })),
    )
  }

  async #finishAll(): Promise<void> {
    const { worker } = this.#real
    const responses = ['accept', 'accept', 'accept', 'release', 'reject'] as const
    await worker.join()
    await eventually('the records that are not in backoff', async () => {
      await this.#work(responses)
      return this.#group.unfinished.every(({ isParked }) => isParked)
    })
    await eventually('the records in backoff, once the last worker has left', async () => {
      if (this.#group.unfinished.length === 0) return true
      await this.#crash()
      for (let turn = 0; turn < 10; turn++) await this.#work(['accept'])
      return false
    })
    await eventually('a lag of 0', async () => {
      await this.#work(responses)
      return await this.#real.hasNoLag()
    })
    await this.#lettersCome(() => true)
    await this.#heldAreShown('queue')
    await this.#heldAreShown('later')
    await this.#arrive([])
  }

  #heldAreShown(via: Message['via']): Promise<boolean> {
    const count = this.#held.pendingIn(via)
    return eventually(
      `${count} held in ${via}`,
      async () => (await this.#real.pendingIn(via)) === count,
    )
  }

  #lettersCome(isAwaited: (letter: Letter) => boolean): Promise<boolean> {
    return eventually('the dead letters', async () => {
      for (const record of await this.#real.readOn(this.#real.topics.letters, 0))
        this.#check(record)
      return this.#group.letters.every((one) => this.#written.has(one) || !isAwaited(one))
    })
  }

  #check({ headers, value }: DecodedRecord): void {
    const text = (name: keyof typeof deadLetterHeaders) =>
      headerText(headers, deadLetterHeaders[name])
    // A note of a redrive.
    if (text('group') === null) return
    const place = `${text('partition')}:${text('offset')}`
    const letter = this.#group.letters.find(({ entry }) => entry.place === place)
    demand(letter !== undefined && !this.#written.has(letter), `${place} has a letter too many`)
    demand(text('reason') === letter.reason, `the letter of ${place} says ${text('reason')}`)
    const wanted = letter.isCopy ? letter.entry.message.id : ''
    demand(String(value ?? '') === wanted, `the letter of ${place} has another value`)
    this.#written.add(letter)
  }
}

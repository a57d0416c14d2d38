// Passes a shard's wills and messages of QoS 2 to their topics, exactly once. Each is first stored
// as a letter, together with the change of its session. A batch of letters is recorded before it is
// sent, so the next leader sends the same one, and the partition recognizes it (append-once.ts).

import type { Message } from '@samsa/proto/mqtt/message'
import { MqttError, reasons } from '@samsa/proto/mqtt/reasons'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import type { KeyValueRecord } from '../../coordinator/partition-writer.ts'
import type { Place } from '../../peer/gateway/leader.ts'
import type { Targets } from '../../queues/held/targets.ts'
import type { Clock } from '../../runtime/clock.ts'
import { toRecord } from '../feed/records.ts'
import type { Publishing } from '../feed/terms.ts'
import { messageBytes } from '../session/protocol.ts'
import type { OnAnswer } from '../session/terms.ts'
import type { Journal } from './journal.ts'
import { laneBatchBytes, laneBytesMax } from './limits.ts'
import { fromStored, record, type Stored, toStored, type Values } from './records.ts'

export interface OutboxOptions {
  readonly journal: Journal
  readonly publisher: Pick<Publishing, 'placeOf'>
  readonly targets: Pick<Targets, 'deliver'>
  /** Undefined once the signal has aborted. */
  readonly nextProducerId: () => Promise<number | undefined>
  readonly clock: Clock
  readonly signal: AbortSignal
  /** The letter has left the outbox. `refusal` is null if it is in its topic. */
  readonly onDone: (letter: Letter, refusal: string | null) => void
}

export type Letter = Values['letter'] & {
  readonly bytes: number
  readonly waiting: OnAnswer[]
}

/** The letters for one partition. It is sending while it has any. */
interface Lane {
  readonly letters: Letter[]
  bytes: number
  /** The one under way, or the last. Its producer id is -1 if the next needs a new one. */
  batch: Values['batch']
}

export class Outbox {
  readonly #options: OutboxOptions
  readonly #lanes = new Map<string, Lane>()
  readonly #byClient = new Map<string, Set<Letter>>()
  #lastSerial = 0

  constructor(options: OutboxOptions) {
    this.#options = options
  }

  get bytes(): number {
    return [...this.#lanes.values()].reduce((sum, { bytes }) => sum + bytes, 0)
  }

  load(stored: Stored): void {
    for (const [batch] of stored('batch')) {
      this.#laneOf(batch.place).batch = batch
      this.#lastSerial = Math.max(this.#lastSerial, batch.lastSerial)
    }
    for (const [letter] of [...stored('letter')].sort(([a], [b]) => a.serial - b.serial)) {
      this.#lastSerial = Math.max(this.#lastSerial, letter.serial)
      this.#queue({ ...letter, bytes: messageBytes(fromStored(letter.message)), waiting: [] })
    }
  }

  lettersOf(clientId: string): ReadonlySet<Letter> | undefined {
    return this.#byClient.get(clientId)
  }

  /** `session` writes the letter with its own changes. */
  post(
    message: Message,
    from: Pick<Letter, 'clientId' | 'packetId'>,
    session: { save(record: KeyValueRecord): void },
  ): Letter | MqttError {
    const found = this.#options.publisher.placeOf(message, from.clientId)
    if (found instanceof MqttError) return found
    const place = { topicId: found.topicId, partition: found.partition }
    if (from.packetId !== 0 && this.#laneOf(place).bytes > laneBytesMax) {
      return new MqttError(reasons.quotaExceeded, 'Too many messages wait for the partition.')
    }
    const [serial, timestampMs] = [++this.#lastSerial, this.#options.clock.nowMs()]
    const stored = { ...from, serial, place, timestampMs, message: toStored(message) }
    session.save(record(['letter', serial], stored))
    return this.#queue({ ...stored, bytes: messageBytes(message), waiting: [] })
  }

  #laneOf(place: Place): Lane {
    const key = `${place.topicId}/${place.partition}`
    const batch = { place, producerId: -1, afterOffset: -1, lastSerial: 0 }
    const lane = this.#lanes.get(key) ?? { letters: [], bytes: 0, batch }
    this.#lanes.set(key, lane)
    return lane
  }

  #queue(letter: Letter): Letter {
    const lane = this.#laneOf(letter.place)
    const { clientId } = letter
    this.#byClient.set(clientId, (this.#byClient.get(clientId) ?? new Set<Letter>()).add(letter))
    lane.bytes += letter.bytes
    if (lane.letters.push(letter) > 1) return letter
    // Later, so that the letters that arrive or are loaded together share a batch.
    Promise.resolve()
      .then(() => this.#run(lane))
      .catch((error: unknown) => {
        if (!this.#options.signal.aborted) throw error
      })
    return letter
  }

  async #run(lane: Lane): Promise<void> {
    const { journal, nextProducerId } = this.#options
    const key = ['batch', lane.batch.place.topicId, lane.batch.place.partition] as const
    let countMax = Number.POSITIVE_INFINITY
    while (lane.letters.length > 0) {
      const { producerId: known, lastSerial: recorded } = lane.batch
      let letters = lane.letters.filter(({ serial }) => serial <= recorded)
      if (letters.length === 0) {
        const producerId = known >= 0 ? known : await nextProducerId()
        if (producerId === undefined) return
        letters = firstBatch(lane.letters, countMax)
        lane.batch = { ...lane.batch, producerId, lastSerial: letters.at(-1)?.serial ?? 0 }
        journal.put([record(key, lane.batch)])
        await new Promise<void>((resolve) => journal.afterCommit(resolve))
      }
      const refusal = await this.#send(lane, letters)
      // A refused batch is halved until the letter at fault is alone.
      countMax = refusal === null ? 2 * countMax : Math.ceil(letters.length / 2)
      if (refusal !== null && letters.length > 1) continue
      for (const letter of letters) this.#finish(lane, letter, refusal)
      lane.letters.splice(0, letters.length)
      const removals = letters.map(({ serial }) => record(['letter', serial], null))
      journal.put([...removals, record(key, null)])
      // Answers follow the removal: a letter that was reported as refused is never sent again.
      const reason = refusal === null ? reasons.success : reasons.implementationSpecificError
      for (const answer of letters.flatMap(({ waiting }) => waiting)) answer([reason])
    }
  }

  /** Returns why the partition refuses the letters; null once it has them. */
  async #send(lane: Lane, letters: readonly Letter[]): Promise<string | null> {
    const { targets, signal } = this.#options
    const { place, producerId, afterOffset } = lane.batch
    const records = encodeBatch(
      letters.map((one) => toRecord(fromStored(one.message), one.clientId, one.timestampMs)),
      { producerId, producerEpoch: 0, baseSequence: 0 },
    )
    let refusal: string | null = null
    const result = await targets.deliver({ ...place, records, afterOffset }, signal, (error) => {
      refusal = error
    })
    // An earlier attempt of a refused batch may still arrive, and must not pass for the next one.
    lane.batch =
      typeof result === 'string'
        ? { place, producerId: -1, afterOffset: -1, lastSerial: 0 }
        : { place, producerId, afterOffset: result.lastOffset, lastSerial: 0 }
    return refusal
  }

  #finish(lane: Lane, letter: Letter, refusal: string | null): void {
    const ofClient = this.#byClient.get(letter.clientId)
    ofClient?.delete(letter)
    if (ofClient?.size === 0) this.#byClient.delete(letter.clientId)
    lane.bytes -= letter.bytes
    this.#options.onDone(letter, refusal)
  }
}

function firstBatch(letters: readonly Letter[], countMax: number): Letter[] {
  let bytes = 0
  return letters.filter((letter, index) => {
    bytes += letter.bytes
    return index === 0 || (index < countMax && bytes <= laneBatchBytes)
  })
}

// Chooses partitions like Kafka's default partitioner, so that a key gets the same partition as
// from Java clients. Records without a key go to a random partition that has a leader, until
// its batch is full (KIP-480).

import { murmur2, partitionOfKey } from '@samsa/proto/record/murmur2'

export { murmur2, partitionOfKey }

export class Partitioner {
  readonly #partitionCount: number
  readonly #hasLeader: (partition: number) => boolean
  #sticky: number

  constructor(partitionCount: number, hasLeader: (partition: number) => boolean) {
    this.#hasLeader = hasLeader
    this.#partitionCount = partitionCount
    this.#sticky = this.#random()
  }

  choose(key: Buffer | null): number {
    return key === null ? this.#sticky : partitionOfKey(key, this.#partitionCount)
  }

  /** Called when a partition's batch is full: records without a key change to another partition. */
  batchFull(partition: number): void {
    if (partition === this.#sticky) this.#sticky = this.#random()
  }

  #random(): number {
    const all = Array.from({ length: this.#partitionCount }, (_, index) => index)
    const led = all.filter((index) => this.#hasLeader(index))
    const choices = led.length > 0 ? led : all
    return choices[Math.floor(Math.random() * choices.length)] ?? 0
  }
}

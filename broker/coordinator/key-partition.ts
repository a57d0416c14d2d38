// Computes which partition of a coordinator's topic stores a group or transactional id. Samsa's and
// Apache Kafka's formulas differ for negative hashes. Clients ask for the coordinator and notice
// nothing, but stored data is found only by the formula that has placed it: neither may change.

const smallestHash = -(2 ** 31)

/** Samsa's formula: the hash without its sign bit. */
export function keyPartition(key: string, partitionCount: number): number {
  return (javaStringHash(key) & 0x7fff_ffff) % partitionCount
}

/** Kafka's formula: the absolute value of the hash. */
export function kafkaPartition(key: string, partitionCount: number): number {
  const hash = javaStringHash(key)
  return hash === smallestHash ? 0 : Math.abs(hash) % partitionCount
}

export interface KeyPlacement {
  /** Of the coordinator's topic, also before the topic exists. */
  readonly partitionCount: () => number
  /** Whether the cluster keeps Kafka's formula, as an imported one does. */
  readonly isPlacedAsKafka?: () => boolean
}

export function placedPartition(key: string, placement: KeyPlacement): number {
  const formula = placement.isPlacedAsKafka?.() === true ? kafkaPartition : keyPartition
  return formula(key, placement.partitionCount())
}

/** String.hashCode: a signed 32-bit number. */
export function javaStringHash(text: string): number {
  let hash = 0
  for (let index = 0; index < text.length; index++) {
    hash = (Math.imul(hash, 31) + text.charCodeAt(index)) | 0
  }
  return hash
}

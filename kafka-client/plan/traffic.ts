// Weighs the traffic of a partition as one number, by which plans and brokers compare partitions.

/** Per second. */
type Rates = Readonly<Record<'writes' | 'writtenBytes' | 'reads' | 'readBytes', number>>

/**
 * A write or a read costs a broker about as much as this many further bytes in it. In
 * `npm run bench -- balance`, a write of 1 KiB takes 80 µs, and one of 100 kB 620 µs.
 */
const operationBytes = 16 * 1024

/**
 * What a follower spends on a write, as a fraction of what its leader spends. That bench shows 0.5
 * and more for Kafka's protocol, but other protocols cost the leader more. Too high a value makes
 * leaders seem cheap, so that too many move at once; too low a value only takes another step.
 */
const followerFraction = 0.3

/** The work of the leader, in bytes per second. */
export function leaderWeight({ writes, writtenBytes, reads, readBytes }: Rates): number {
  return writtenBytes + readBytes + (writes + reads) * operationBytes
}

/** The work of each follower, in the same unit. */
export function followerWeight({ writes, writtenBytes }: Rates): number {
  return followerFraction * (writtenBytes + writes * operationBytes)
}

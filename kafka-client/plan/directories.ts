// Plans in which log directory of its broker each replica should be. Pure and deterministic;
// planning again after a plan was carried out gives an empty plan. Balances bytes, as disks fill up
// by size.

export interface PlanDirectory {
  readonly broker: number
  readonly path: string
}

export interface PlanReplica extends PlanDirectory {
  readonly topic: string
  readonly index: number
  readonly sizeBytes: number
}

export interface DirectoryMove<R extends PlanReplica> {
  readonly replica: R
  readonly to: string
}

export interface SpreadOptions<R extends PlanReplica> {
  /** Directories that may receive replicas; replicas in others are moved away. */
  readonly directories: readonly PlanDirectory[]
  readonly replicas: readonly R[]
  readonly isMovable: (replica: R) => boolean
}

/** Two directories are balanced when they differ by less than this fraction of the larger one. */
const evenFraction = 0.1

/**
 * Balances the bytes in each broker's directories with few moves, each from the fullest to the
 * emptiest, of the replica that brings the two closest.
 */
export function spreadOverDirectories<R extends PlanReplica>(
  options: SpreadOptions<R>,
): DirectoryMove<R>[] {
  const brokers = [...new Set(options.directories.map(({ broker }) => broker))]
  return brokers.flatMap((broker) => spreadOn(broker, options))
}

interface Load<R> {
  readonly path: string
  bytes: number
  readonly movable: Set<R>
}

function spreadOn<R extends PlanReplica>(
  broker: number,
  { directories, replicas, isMovable }: SpreadOptions<R>,
): DirectoryMove<R>[] {
  const here = replicas.filter((replica) => replica.broker === broker).sort(largestFirst)
  const loads = directories
    .filter((directory) => directory.broker === broker)
    .map(({ path }): Load<R> => {
      const inside = here.filter((replica) => replica.path === path)
      const bytes = inside.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
      return { path, bytes, movable: new Set(inside.filter(isMovable)) }
    })
  const targets = new Map<R, string>()
  const move = (replica: R, to: Load<R>) => {
    to.bytes += replica.sizeBytes
    to.movable.add(replica)
    targets.set(replica, to.path)
  }
  const isLeft = ({ path }: R) => !loads.some((load) => load.path === path)
  for (const replica of here) {
    if (isLeft(replica) && isMovable(replica)) move(replica, emptiest(loads))
  }
  // Each move reduces the difference between two directories, so the loop ends.
  for (;;) {
    const [from, to] = [fullest(loads), emptiest(loads)]
    const gapBytes = from.bytes - to.bytes
    const replica =
      gapBytes > from.bytes * evenFraction ? nearest(from.movable, gapBytes) : undefined
    if (replica === undefined) break
    from.movable.delete(replica)
    from.bytes -= replica.sizeBytes
    move(replica, to)
  }
  return [...targets].flatMap(([replica, to]) => (replica.path === to ? [] : [{ replica, to }]))
}

/** The replica whose move brings the two sizes closest; undefined when none helps. */
function nearest<R extends PlanReplica>(movable: Iterable<R>, gapBytes: number): R | undefined {
  let best: R | undefined
  let leastBytes = gapBytes
  for (const replica of movable) {
    const leftBytes = Math.abs(gapBytes - 2 * replica.sizeBytes)
    if (leftBytes >= leastBytes) continue
    best = replica
    leastBytes = leftBytes
  }
  return best
}

function fullest<R>(loads: readonly Load<R>[]): Load<R> {
  return loads.reduce((best, load) => (load.bytes > best.bytes ? load : best))
}

function emptiest<R>(loads: readonly Load<R>[]): Load<R> {
  return loads.reduce((best, load) => (load.bytes < best.bytes ? load : best))
}

function largestFirst(a: PlanReplica, b: PlanReplica): number {
  if (a.sizeBytes !== b.sizeBytes) return b.sizeBytes - a.sizeBytes
  return a.topic === b.topic ? a.index - b.index : a.topic < b.topic ? -1 : 1
}

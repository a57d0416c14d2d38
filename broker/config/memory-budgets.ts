// Turns a node's memory limit into the size of its heaps and the budgets of its buffers. Pure.

const KiB = 1024
const MiB = 1024 * KiB

/** An idle node has 60 MiB of its own and maps 50 MiB of code (Node 24, x86-64). */
export const memoryLimitBytesMin = 128 * MiB

/** What a node takes besides heaps and buffers: stacks, compiled code, SQLite, the allocator. */
const fixedBytes = 48 * MiB

/**
 * What the budgets of `unlimited` hold when all are used: 384 MiB of chunks in use, 128 MiB of free
 * ones, 128 MiB for gRPC and 32 MiB for the cleaner.
 */
const buffersBytesMax = 672 * MiB

export interface MemoryBudgets {
  /** Null: the node has no limit. */
  readonly limitBytes: number | null
  /** The old generation of each thread's heap; null leaves it to V8. */
  readonly heapBytes: number | null
  readonly network: NetworkBudgets
  /** The default of max.connections. */
  readonly connections: number
  /** The default of socket.request.max.bytes, if that is less than Kafka's. */
  readonly requestBytes: number
  /** Requests in progress, for queued.max.request.bytes -1. */
  readonly queuedRequestBytes: number
  /**
   * Pending appends on all gRPC streams; beyond this they pause. Also the log bytes not yet written
   * beyond which an append with acks 0 is answered only once it is written. As much again is for
   * the requests that are arriving on client listeners.
   */
  readonly grpcAppendBytes: number
  /** Responses of all gRPC readers. Each gets its share; a slow reader holds two responses. */
  readonly grpcResponseBytes: number
  /**
   * Records sent to one follower and not acknowledged. A gigabit link with 10 ms of round trip
   * holds 1.2 MB; a slow disk of the follower delays more.
   */
  readonly followerBytes: number
  /** The default of log.cleaner.dedupe.buffer.size; Kafka's is more than the rest of a node uses. */
  readonly cleanerMapBytes: number
  /** What the limit leaves of each buffer, from 0 to 1: see `scaledBudget`. */
  readonly bufferScale: number
  /** Indexes of held records that are open at once. Each takes 250 KB, and up to 2 MB of cache. */
  readonly heldIndexes: number
}

/** The first three are for chunks larger than a connection's first, over all connections. */
export interface NetworkBudgets {
  /** Above this a connection reads into no larger chunk than it needs. */
  readonly readAheadBytes: number
  /** Above this a fetch returns a single batch, or `fetchBytesMin` if that is more. */
  readonly ampleBytes: number
  /**
   * Above this a fetch returns nothing until others have read their responses. It is also the limit
   * of what the clients of all protocols have not read (network/unread.ts).
   */
  readonly largeBytes: number
  /** A few fetches use up small budgets; the others would then crawl batch by batch. */
  readonly fetchBytesMin: number
  /** Free chunks kept for reuse, all sizes together. */
  readonly pooledBytes: number
  /**
   * Frames that do not fit a first chunk, from when their size is known until a Produce request has
   * started, or another request has its response.
   */
  readonly ordinaryFrameBytes: number
  readonly largeFrameBytes: number
  /** The most that one write of a response passes to TLS; see `sendInPieces`. */
  readonly tlsWriteBytes: number
}

/** The budgets of a node without a limit, and the most with one. */
export const unlimited: MemoryBudgets = {
  limitBytes: null,
  heapBytes: null,
  network: {
    readAheadBytes: 64 * MiB,
    ampleBytes: 64 * MiB,
    largeBytes: 192 * MiB,
    fetchBytesMin: 0,
    pooledBytes: 128 * MiB,
    ordinaryFrameBytes: 32 * MiB,
    largeFrameBytes: 96 * MiB,
    tlsWriteBytes: Number.POSITIVE_INFINITY,
  },
  connections: Number.POSITIVE_INFINITY,
  requestBytes: Number.POSITIVE_INFINITY,
  queuedRequestBytes: 64 * MiB,
  grpcAppendBytes: 64 * MiB,
  grpcResponseBytes: 64 * MiB,
  followerBytes: 8 * MiB,
  cleanerMapBytes: 32 * MiB,
  bufferScale: 1,
  heldIndexes: 2_048,
}

/**
 * Half of the limit is for the heap, as V8 has it from 512 MiB on. The buffers get the rest but
 * `fixedBytes`, in the proportions of `unlimited`.
 */
export function memoryBudgets(limitBytes: number | null): MemoryBudgets {
  if (limitBytes === null) return unlimited
  const heapBytes = Math.floor(limitBytes / 2 / MiB) * MiB
  const scale = Math.min(1, (limitBytes - heapBytes - fixedBytes) / buffersBytesMax)
  const share = (bytes: number) => scaledBudget({ bufferScale: scale }, bytes)
  const { network } = unlimited
  const ampleBytes = share(network.ampleBytes)
  return {
    limitBytes,
    heapBytes,
    network: {
      // Idle producers keep their chunks, and a few of them must not shrink all fetches.
      readAheadBytes: Math.floor(ampleBytes * Math.max(0.5, scale)),
      ampleBytes,
      largeBytes: 3 * ampleBytes,
      fetchBytesMin: scale < 1 ? Math.min(MiB, Math.floor(ampleBytes / 20)) : 0,
      pooledBytes: share(network.pooledBytes),
      ordinaryFrameBytes: share(network.ordinaryFrameBytes),
      largeFrameBytes: share(network.largeFrameBytes),
      tlsWriteBytes: Math.max(64 * KiB, Math.floor(16 * scale) * 16 * KiB),
    },
    // An idle connection without TLS takes 10 KB.
    connections: Math.floor(limitBytes / (32 * KiB)),
    // A request larger than all budgets is admitted alone, and may be copied once.
    requestBytes: Math.floor(limitBytes / 6),
    queuedRequestBytes: share(unlimited.queuedRequestBytes),
    grpcAppendBytes: share(unlimited.grpcAppendBytes),
    grpcResponseBytes: share(unlimited.grpcResponseBytes),
    // Small beside the others, and the speed of replication depends on it.
    followerBytes: Math.min(unlimited.followerBytes, share(unlimited.followerBytes * 4)),
    cleanerMapBytes: share(unlimited.cleanerMapBytes),
    bufferScale: scale,
    heldIndexes: Math.min(unlimited.heldIndexes, Math.floor(limitBytes / (4 * MiB))),
  }
}

/**
 * The budget of a buffer that would take `bytes` without a memory limit. It has room for two
 * batches of the default size: one can arrive while another is worked on.
 */
export function scaledBudget({ bufferScale }: Pick<MemoryBudgets, 'bufferScale'>, bytes: number) {
  return Math.max(2 * MiB + 64 * KiB, Math.floor(bytes * bufferScale))
}

/** For the process that runs the brokers of a node with several. */
export const supervisorBytes = 32 * MiB

/** The limit that a node needs so that each of its brokers gets `bytes`. */
export function nodeLimitFor(bytes: number, { brokerCount }: { readonly brokerCount: number }) {
  return brokerCount === 1 ? bytes : brokerCount * bytes + supervisorBytes
}

/** Why no node can work under this limit; null if it can. */
export function whyTooSmall(limitBytes: number | null): string | null {
  if (limitBytes === null || limitBytes >= memoryLimitBytesMin) return null
  const [limit, minimum] = [limitBytes, memoryLimitBytesMin].map(limitText)
  return `a memory limit of ${limit} is too small: a node needs at least ${minimum}`
}

export function limitText(bytes: number): string {
  return bytes < MiB ? `${bytes} B` : `${Math.floor(bytes / MiB)} MiB`
}

// Runs several nodes as child processes: starts them together, reports when all are ready, passes
// on their output, and stops them one after another. A node that ends is reported and not
// restarted; the others continue.

import { aborted, type Io, write } from '../command/io.ts'
import { CommandError } from '../errors.ts'
import type { Beside } from './beside.ts'
import { limitPerNode, memoryLimitBytes } from './memory-limit.ts'
import { exitText, NodeProcess, stopInTurn } from './node-process.ts'

export interface ClusterNode {
  readonly id: number
  readonly configFile: string
}

/**
 * How long to wait for one node to stop before stopping the next. Stopping them in turn lets
 * leaderships move away first, as long as enough controllers remain.
 */
const stopIntervalMs = 2_000

export interface ServeClusterOptions {
  readonly addresses: string
  readonly bucket: string | null
  /** For all nodes, as KEY=VALUE. */
  readonly overrides: readonly string[]
  /** Printed once all nodes are ready; null for nothing. */
  readonly hint: string | null
  readonly io: Io
  /** Opened once all nodes are ready. */
  readonly beside: () => Promise<Beside>
}

/**
 * Resolves when all nodes have ended; throws when one does not start, all have failed, or one had
 * to be killed because it did not stop.
 */
export async function serveCluster(
  nodes: readonly ClusterNode[],
  { addresses, bucket, overrides, hint, io, beside }: ServeClusterOptions,
): Promise<void> {
  const limitBytes = limitPerNode(memoryLimitBytes(io.env), nodes.length)
  // Each node prints the same report before its ready line.
  const report = new Set<string>()
  const processes = nodes.map(({ id, configFile }) => {
    const onLine = (line: string) => {
      if (line.startsWith('restore: ')) report.add(line)
      // Not awaited: writes to a terminal, file or pipe are done when write() returns.
      else void write(io.stderr, `node-${id} | ${line}\n`)
    }
    return new NodeProcess({ id, configFile, overrides, limitBytes, env: io.env ?? {}, onLine })
  })
  const stopped = aborted(io.signal)
  let opened: Beside | undefined
  try {
    const failedStart = Promise.race(processes.map(endBeforeReady))
    const ready = Promise.all(processes.map((one) => one.ready)).then(() => undefined)
    const failure = await Promise.race([ready, stopped, failedStart])
    if (failure !== undefined) throw failure
    if (!io.signal.aborted) {
      const seconds = (performance.now() / 1000).toFixed(2)
      const at = bucket === null ? addresses : `${addresses}, bucket ${bucket}`
      const line = `samsa ready: ${nodes.length} nodes at ${at}, in ${seconds} s\n`
      await write(io.stdout, [...report, line].join('\n'))
      if (hint !== null) await write(io.stderr, `samsa: ${hint}\n`)
      opened = await beside()
    }
    for (const one of processes) void reportExit(one, processes, io)
    await Promise.race([stopped, allEnded(processes)])
  } finally {
    await opened?.close()
    await stopInTurn(
      processes.toReversed().map((one) => [one]),
      stopIntervalMs,
    )
  }
}

/** Resolves with an error if the node ends before it is ready; otherwise stays pending. */
async function endBeforeReady(node: NodeProcess): Promise<CommandError> {
  const ended = await Promise.race([node.ended, node.ready])
  if (typeof ended === 'string') return await new Promise(() => {})
  const reason = node.lastLine === '' ? '' : `: ${node.lastLine}`
  const message = `node ${node.id} did not start, ${exitText(ended)}${reason}`
  return new CommandError(message, ended.code === 2 ? 2 : 1)
}

async function reportExit(node: NodeProcess, all: readonly NodeProcess[], io: Io): Promise<void> {
  const ended = await node.ended
  if (io.signal.aborted) return
  const others = all.some((one) => one !== node && one.isRunning) ? '; the others go on' : ''
  await write(
    io.stderr,
    `samsa: node ${node.id} has stopped, ${exitText(ended)}${others}. ` +
      `It comes back with: samsa node --config ${node.configFile}\n`,
  )
}

/** Resolves when all nodes have ended; throws if every one of them failed or was killed. */
async function allEnded(processes: readonly NodeProcess[]): Promise<void> {
  const all = await Promise.all(processes.map((one) => one.ended))
  if (all.every(({ code }) => code !== 0)) {
    throw new CommandError('all nodes have failed')
  }
}

// `samsa dev --json`: a test cluster for programs in any language. Prints the addresses as one line
// of JSON, takes commands for nodes on stdin, and ends with its caller.

import { createInterface } from 'node:readline'
import { fileText } from '@samsa/base/text'
import { aborted, type Io, isTerminal, write } from '../command/io.ts'
import { withErrorPrefix } from '../command/options.ts'
import { readBounded } from '../command/this-machine.ts'
import { UsageError } from '../errors.ts'
import { chooseListeners, type DesiredListeners } from '../serve/dev-listeners.ts'
import { derivedPorts } from '../serve/dev-ports.ts'
import { type FixedPorts, host, protocols } from './addresses.ts'
import { checkContents } from './check-options.ts'
import { keepingAlive } from './keep-alive.ts'
import { nodesMax } from './limits.ts'
import { type ClusterOptions, startCluster } from './test-cluster.ts'
import type { Samsa } from './types.ts'

export interface DevJsonOptions extends Pick<ClusterOptions, 'dataDir' | 'bucket'> {
  readonly nodes: number
  /** 0 for free ports. */
  readonly port: number
  readonly listeners: Pick<DesiredListeners, 'options' | 'takesDefaults' | 'hasBucket'>
  readonly restore: NonNullable<ClusterOptions['restore']>
  /** A JSON file with topics, users and configs. */
  readonly setup: string | undefined
  readonly verbose: boolean
}

export async function serveForTests(options: DevJsonOptions, io: Io): Promise<void> {
  const { nodes, dataDir, bucket, restore, setup } = options
  if (nodes > nodesMax) throw new UsageError(`--json runs at most ${nodesMax} nodes`)
  const contents = setup === undefined ? {} : withErrorPrefix(setup, () => readSetup(setup))
  const fixedPorts = await fixedPortsOf(options, io)
  const print = (line: string) => void io.stderr.write(`${line}\n`)
  // A job in the background would be suspended for reading its terminal.
  const lines = isTerminal(io.stdin)
    ? null
    : createInterface({ input: io.stdin })[Symbol.asyncIterator]()
  const starting = startCluster({
    nodes,
    dataDir,
    bucket,
    restore,
    fixedPorts,
    ...contents,
    env: io.env ?? {},
    print: options.verbose ? print : null,
    onCrash: (message) => print(`samsa: ${message}`),
    signal: io.signal,
  })
  const samsa = await starting.catch((error: unknown) => {
    if (!io.signal.aborted) throw error
  })
  if (samsa === undefined) return
  try {
    // An input that has ended by now was never open, or its writer has died: then the write fails.
    const endsWithInput = lines !== null && io.stdin.readable
    await write(io.checkedStdout ?? io.stdout, `${JSON.stringify(samsa)}\n`)
    const stopped = aborted(io.signal)
    const obeyed = obey(lines ?? [], samsa, io).then(() => (endsWithInput ? undefined : stopped))
    await keepingAlive(Promise.race([stopped, obeyed]))
  } finally {
    await samsa.stop()
  }
}

/** Answers each line with a line of JSON, until the input ends. */
async function obey(lines: AsyncIterable<string> | [], samsa: Samsa, io: Io): Promise<void> {
  try {
    for await (const line of lines) {
      if (line.trim() === '') continue
      const answer = await carryOut(line, samsa).catch((error: Error) => ({ error: error.message }))
      await write(io.stdout, `${JSON.stringify(answer)}\n`)
    }
  } catch (error) {
    // An input that cannot be read, as under nohup, has ended.
    if (io.stdin.errored === null) throw error
  }
}

/** Acts on all named nodes at once, because a controller cannot start without the others. */
async function carryOut(line: string, samsa: Samsa): Promise<object> {
  const [word, ...ids] = line.trim().split(/\s+/)
  const verb = (['kill', 'stop', 'start'] as const).find((one) => one === word)
  if (verb === undefined || ids.length === 0 || !ids.every((id) => /^\d+$/.test(id))) {
    throw new UsageError('write kill, stop or start, and the ids of nodes, such as: kill 2')
  }
  const nodes = ids.map((id) => samsa.node(Number(id)))
  await Promise.all(nodes.map((node) => node[verb]()))
  return { nodes: nodes.map(({ id, pid }) => ({ id, pid })) }
}

function readSetup(file: string): ReturnType<typeof checkContents> {
  try {
    return checkContents(JSON.parse(fileText(readBounded(file))))
  } catch (error) {
    // The parser's message quotes the text, which may be a password.
    throw new UsageError(error instanceof SyntaxError ? 'it is not JSON' : (error as Error).message)
  }
}

async function fixedPortsOf(options: DevJsonOptions, io: Io): Promise<FixedPorts> {
  const { port, nodes, listeners } = options
  const chosen = await chooseListeners({ ...listeners, host, nodes }, io)
  const off = protocols.filter((protocol) => listeners.options[`${protocol}Port`] === 0)
  return {
    ...(port !== 0 && derivedPorts(port)),
    ...Object.fromEntries(chosen.map((one) => [`${one.protocol}Port`, one.port])),
    ...Object.fromEntries(off.map((protocol) => [`${protocol}Port`, 0])),
  }
}

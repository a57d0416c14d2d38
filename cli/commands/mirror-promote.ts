// `samsa mirror promote`: makes a mirror's topics writable, once nothing is behind.

import { visible } from '@samsa/base/text'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import {
  chosenTopics,
  findMirror,
  lossesOf,
  obstaclesOf,
  type Promotion,
  tryToPromote,
} from '@samsa/kafka-client/mirror/promotion'
import { pause } from '@samsa/kafka-client/retry'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import type { Io } from '../command/io.ts'
import { flag } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { note, printJson, printTable } from '../format/print.ts'
import { StatusLine } from '../format/status-line.ts'
import { remarksOf, topicColumns } from './mirror-status.ts'

const retryMs = 1_000

export const mirrorPromote = defineClientCommand({
  positionals: '<name> [topic]...',
  positionalsMin: 1,
  options: {
    force: flag('For a source that is gone: do not wait, and abort open transactions.'),
    execute: flag('Promote the topics, instead of showing the plan.'),
    yes: yesOption,
  },
  notes: `Stop the topics' producers and consumers at the source first. This waits until all records
and offsets are here; then start the clients on this cluster. Without topics it promotes all, and
nothing follows any more. Only 'samsa mirror create --fail-back' makes a topic a mirror again.
Examples:
  samsa mirror promote old orders payments --execute
  samsa mirror promote old --force`,
  async run(invocation) {
    const { options, positionals, cluster, io, json } = invocation
    const [name = '', ...named] = positionals
    const promotion = { name, topics: named, force: options.force }
    const status = await findMirror(cluster, name)
    const topics = chosenTopics(status, promotion)
    const losses = options.force ? lossesOf(status, promotion) : []
    const waitsFor = options.force || options.execute ? [] : obstaclesOf(status, promotion)
    const what = counted(topics.length, 'topic')
    if (!json) await printTable(io, topicColumns, topics)
    const lines = [...remarksOf(status), ...losses, ...waitsFor.map((why) => `waits: ${why}`)]
    for (const line of lines) await note(io, visible(line))
    if (options.execute) {
      await confirm(invocation, () => (options.force ? [`This promotes ${what} by force.`] : []))
      await promote(cluster, promotion, io)
    }
    const outcome = {
      topics: topics.map((one) => one.name),
      losses,
      waitsFor,
      promoted: options.execute,
    }
    if (json) return printJson(io, outcome)
    await note(io, options.execute ? `${what} promoted` : `--execute promotes ${what}`)
  },
})

async function promote(cluster: Cluster, promotion: Promotion, io: Io): Promise<void> {
  const status = new StatusLine(io)
  try {
    for (;;) {
      const [first, ...others] = await tryToPromote(cluster, promotion)
      if (first === undefined) return
      status.show(
        `waits: ${visible(first)}${others.length > 0 ? ` (and ${others.length} more)` : ''}`,
      )
      await pause(retryMs, cluster.signal)
    }
  } catch (error) {
    if (!io.signal.aborted) throw error
    const fix = "topics may be paused: run it again, or 'samsa mirror create' to go on mirroring"
    throw new CommandError(`interrupted; ${fix}`, 1, { cause: error })
  } finally {
    status.close()
  }
}

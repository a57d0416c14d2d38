// `samsa mirror status`: shows how far mirrors are behind, and what keeps them from following.

import { visible } from '@samsa/base/text'
import { findMirror } from '@samsa/kafka-client/mirror/promotion'
import { describeMirrors } from '@samsa/kafka-client/mirror/requests'
import {
  type MirrorStatus,
  type MirrorTopicStatus,
  problemsOf,
} from '@samsa/kafka-client/mirror/status'
import { defineClientCommand } from '../command/client-command.ts'
import { type Io, write } from '../command/io.ts'
import { flag } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { note, printJson, printTable } from '../format/print.ts'
import type { Column } from '../format/table.ts'
import { formatSize } from '../units.ts'

export const mirrorStatus = defineClientCommand({
  positionals: '[name]',
  positionalsMax: 1,
  options: { check: flag('Exit with 1 if anything does not follow its source.') },
  notes: 'LAG counts offsets; it is - while it is not known. --json has each partition.',
  async run({ options, positionals: [name], cluster, io, json }) {
    const mirrors =
      name === undefined ? await describeMirrors(cluster) : [await findMirror(cluster, name)]
    if (json) await printJson(io, mirrors)
    else if (mirrors.length === 0) await note(io, "no mirrors; 'samsa mirror create' makes one")
    else for (const mirror of mirrors) await printMirror(io, mirror)
    const [problem] = mirrors.flatMap(problemsOf)
    if (options.check && problem !== undefined) throw new CommandError(problem)
  },
})

export const topicColumns: readonly Column<MirrorTopicStatus>[] = [
  { title: 'TOPIC', value: ({ name }) => name },
  { title: 'STATE', value: ({ state }) => state },
  { title: 'PARTITIONS', value: ({ partitionCount }) => partitionCount },
  { title: 'LAG', value: ({ lag }) => lag },
]

async function printMirror(io: Io, mirror: MirrorStatus): Promise<void> {
  const { name, state, source, pattern, bytesPerSecond } = mirror
  const limit = bytesPerSecond === 0 ? '' : `, at most ${formatSize(bytesPerSecond)}/s a broker`
  const settings = state === 'mirroring' ? ` ${pattern} of ${source}${limit}` : ''
  await write(io.stdout, `mirror ${name}: ${state}${settings}\n`)
  await printTable(io, topicColumns, mirror.topics)
  for (const line of [...problemsOf(mirror), ...remarksOf(mirror)]) await note(io, visible(line))
}

export function remarksOf(
  mirror: Pick<MirrorStatus, 'leftOut' | 'usersWithoutPassword'>,
): string[] {
  const users = mirror.usersWithoutPassword.join(', ')
  return [
    ...mirror.leftOut.map((what) => `left out: ${what}`),
    ...(users === '' ? [] : [`users who need a password here (samsa user add): ${users}`]),
  ]
}

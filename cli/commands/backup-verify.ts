// `samsa backup verify`: has the brokers read every object, and upload again what is unreadable.

import { printable } from '@samsa/base/text'
import { requireBucket } from '@samsa/kafka-client/bucket/requests'
import { namedTopics, omissionsOf } from '@samsa/kafka-client/bucket/status'
import { Verification, type Verified, verifyMetadata } from '@samsa/kafka-client/bucket/verify'
import { counted } from '@samsa/kafka-client/counted'
import { defineClientCommand } from '../command/client-command.ts'
import { write } from '../command/io.ts'
import { duration, size, withDefault } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { note, printJson } from '../format/print.ts'
import { formatSize } from '../units.ts'
import { waitsText, waitWithProgress } from './backup-wait.ts'

export const backupVerify = defineClientCommand({
  positionals: '',
  options: {
    rate: size('SIZE', 'Bytes a second that each broker reads; 64 MiB if left out.'),
    timeout: withDefault(
      duration('TIME', 'How long to wait; the brokers go on afterwards.'),
      86_400_000,
      '24h',
    ),
  },
  notes: `The leader of each partition reads its objects with the key file as it is now, and uploads
again those that are missing, damaged, archived or without a key, if its disk has the records. The
exit code is 1 if some remain; 'samsa backup status --check' then fails until they are mended.

Example:
  samsa backup verify --rate 200MiB`,
  async run({ options, cluster, io, json }) {
    for (const line of omissionsOf(await requireBucket(cluster))) await note(io, printable(line))
    const verification = new Verification(cluster, options.rate ?? 0)
    const progress = () => {
      const { readBytes, totalBytes } = verification.progress
      return `${formatSize(readBytes)} of ${formatSize(totalBytes)} read; `
    }
    const left = await waitWithProgress(io, options.timeout, () => verification.step(), progress)
    if (left.length > 0) throw new CommandError(`--timeout is over, and it ${waitsText(left)}`)
    await verifyMetadata(cluster)
    const failing = (await requireBucket(cluster)).topics.filter(({ isFailing }) => isFailing)
    const problems = failing.map(({ name, problem }) => `topic ${name}: ${problem}`)
    if (json) await printJson(io, { ...verification.progress, problems })
    else {
      const lines = [...linesOf(verification.progress), ...problems]
      await write(io.stdout, lines.map((line) => `${printable(line)}\n`).join(''))
    }
    if (failing.length === 0) return
    throw new CommandError(`a restore may lack records of ${counted(failing.length, 'topic')}`)
  },
})

function linesOf({ readBytes, mendedCount, keys }: Verified): string[] {
  const uses = Object.entries(keys).map(
    ([id, topics]) => `${id === '' ? 'not encrypted' : `key ${id}`}: ${namedTopics(topics)}`,
  )
  const mended = `${counted(mendedCount, 'object')} uploaded again`
  return [`${formatSize(readBytes)} and the metadata read; ${mended}`, ...uses]
}

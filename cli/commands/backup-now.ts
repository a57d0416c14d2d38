// `samsa backup now`: brings the backup up to date, and waits for that.

import { printable } from '@samsa/base/text'
import { Backup, claimBucket } from '@samsa/kafka-client/bucket/backup'
import { requireBucket } from '@samsa/kafka-client/bucket/requests'
import { omissionsOf } from '@samsa/kafka-client/bucket/status'
import { defineClientCommand } from '../command/client-command.ts'
import { write } from '../command/io.ts'
import { flag } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { note, printJson } from '../format/print.ts'
import { timeoutOption, waitsText, waitWithProgress } from './backup-wait.ts'

export const backupNow = defineClientCommand({
  positionals: '',
  options: {
    newBucket: flag("The former bucket is lost: accept one that lacks this cluster's objects."),
    timeout: timeoutOption,
  },
  notes: `After exit code 0 a restore finds all that was committed before this began, except in the
topics that it names. An open transaction holds up its partitions until it ends.`,
  async run({ options, cluster, io, json }) {
    for (const line of omissionsOf(await requireBucket(cluster))) await note(io, printable(line))
    if (options.newBucket) await claimBucket(cluster)
    const backup = new Backup(cluster)
    const left = await waitWithProgress(io, options.timeout, () => backup.step())
    if (left.length > 0) {
      const hint = left.some(({ pendingBytes = 0 }) => pendingBytes > 0)
        ? "; an open transaction can hold a partition: 'samsa txn list --state Ongoing' shows them"
        : ''
      throw new CommandError(`--timeout is over, and the backup ${waitsText(left)}${hint}`)
    }
    const status = await requireBucket(cluster)
    if (json) await printJson(io, status)
    for (const problem of status.problems) await note(io, printable(problem))
    // It may have lost older objects. Other problems can be left over from the brokers' last round.
    const failing = status.topics.find(({ isTiered, problem }) => isTiered && problem !== null)
    if (failing) throw new CommandError(`all is uploaded, but topic ${failing.name} has a problem`)
    if (!json) await write(io.stdout, `the backup in ${printable(status.bucket)} is up to date\n`)
  },
})

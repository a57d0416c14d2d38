// `samsa txn abort`: aborts a hanging transaction in a partition: one that blocks readers and that
// no coordinator knows (KIP-664).

import { abortAt, openTransactionAt } from '@samsa/kafka-client/records/transactions'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import { write } from '../command/io.ts'
import { integer, text } from '../command/options.ts'
import { UsageError } from '../errors.ts'
import { printJson } from '../format/print.ts'

export const txnAbort = defineClientCommand({
  positionals: '',
  options: {
    topic: text('NAME', 'The topic with the hanging transaction.'),
    partition: integer('N', 'Its partition.'),
    startOffset: integer(
      'N',
      'First offset of the transaction: the last stable offset that does not advance.',
    ),
    yes: yesOption,
  },
  notes: `A transaction that a coordinator knows ends with its producer or its timeout, so look for
it with txn list and txn describe first. This command aborts it in the given partition only.`,
  async run(invocation) {
    const { options, cluster, io, json } = invocation
    const { topic, partition, startOffset } = options
    if (topic === undefined || partition === undefined || startOffset === undefined) {
      throw new UsageError('--topic, --partition and --start-offset are needed')
    }
    const where = { topic, partition }
    const leader = await cluster.leaderOf(topic, partition)
    const open = await openTransactionAt(cluster, leader, where, startOffset)
    if (open === undefined) {
      throw new UsageError(
        `no transaction begins at offset ${startOffset} of ${topic}-${partition}`,
      )
    }
    const { producerId } = open
    const name = `the transaction of producer ${producerId} in ${topic}-${partition}`
    await confirm(invocation, () => [`This discards the records of ${name}.`])
    await abortAt(cluster, leader, where, open)
    if (json) return await printJson(io, { ...where, startOffset, producerId, aborted: true })
    await write(io.stdout, `${name} is aborted\n`)
  },
})

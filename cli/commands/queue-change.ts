// `samsa queue purge`, `delete` and `redrive`: change a queue of RabbitMQ's clients.

import { printable, visible } from '@samsa/base/text'
import { uploadBeforeDeletion } from '@samsa/kafka-client/bucket/deletion'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted, formatCount } from '@samsa/kafka-client/counted'
import {
  deleteQueue,
  findQueue,
  purgeQueue,
  type QueueName,
  redriveQueue,
} from '@samsa/kafka-client/queues/queues'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, isAsking, yesOption } from '../command/confirm.ts'
import { type Io, write } from '../command/io.ts'
import { queueNames } from '../command/name-sources.ts'
import { forEachName, selectNames, withNameSuggestion } from '../command/named-things.ts'
import { flag, integer } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { printJson } from '../format/print.ts'
import { StatusLine } from '../format/status-line.ts'
import { waitWithProgress } from './backup-wait.ts'
import { vhostOption } from './queue-list.ts'

/** So that `samsa topic restore` finds the last messages of a tiered queue. */
async function uploadAndDelete(cluster: Cluster, queue: QueueName, io: Io): Promise<void> {
  const { samsa_store: store } = await findQueue(cluster, queue)
  if (store) {
    await uploadBeforeDeletion(cluster, [store.topic], (timeoutMs, step) =>
      waitWithProgress(io, timeoutMs, step),
    )
  }
  await deleteQueue(cluster, queue)
}

function destroying(change: typeof uploadAndDelete, words: { loss: string; done: string }) {
  return defineClientCommand({
    positionals: '<queue|pattern>...',
    positionalsMin: 1,
    options: {
      vhost: vhostOption,
      dryRun: flag(`Only show which queues would be ${words.done}.`),
      yes: yesOption,
    },
    notes: 'In a pattern, * is any text and ? one character.',
    async run(invocation) {
      const { options, positionals, cluster, io, json } = invocation
      const { vhost, dryRun } = options
      const source = queueNames(cluster, vhost)
      const { names, isSingle } = await selectNames(source, positionals)
      // A mistyped name is reported before the question, and before any other queue is changed.
      if (dryRun || !isSingle || isAsking(invocation)) {
        await forEachName(source, names, (name) => findQueue(cluster, { vhost, name }))
      }
      const losses = names.map((name) => `Queue ${printable(name)} of ${vhost} ${words.loss}.`)
      if (!dryRun) await confirm(invocation, () => losses)
      const rows = await forEachName(source, names, async (name) => {
        if (!dryRun) await change(cluster, { vhost, name }, io)
        const done = dryRun ? `would be ${words.done}` : words.done
        if (!json) await write(io.stdout, `queue ${printable(name)} ${done}\n`)
        return { vhost, name, [words.done]: !dryRun }
      })
      if (json) await printJson(io, isSingle ? rows[0] : rows)
    },
  })
}

export const queuePurge = destroying(purgeQueue, {
  loss: 'will lose its ready messages',
  done: 'purged',
})

export const queueDelete = destroying(uploadAndDelete, {
  loss: 'will be deleted with its messages and bindings',
  done: 'deleted',
})

export const queueRedrive = defineClientCommand({
  positionals: '<queue>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: { vhost: vhostOption, count: integer('N', 'Send at most this many.', { min: 1 }) },
  notes: `Name the queue that holds the dead letters. Each goes to the queue that gave it up last,
by the default exchange, and is removed once it is stored there. If that is interrupted, it may be
in both queues. For the dead letters of a share group, use 'samsa group redrive'.`,
  async run({ options: { vhost, count }, positionals: [name = ''], cluster, io, json }) {
    const line = new StatusLine(io)
    const onProgress = (sent: number, all: number) => {
      if (sent < all) line.show(`${formatCount(sent)} of ${counted(all, 'message')} sent back`)
    }
    const result = await withNameSuggestion(queueNames(cluster, vhost), name, () =>
      redriveQueue(cluster, { vhost, name }, count ?? Infinity, onProgress),
    ).finally(() => line.close())
    if (json) await printJson(io, result)
    else await write(io.stdout, `${counted(result.sent, 'message')} sent back\n`)
    if (result.problem !== null) throw new CommandError(`others stay: ${visible(result.problem)}`)
  },
})

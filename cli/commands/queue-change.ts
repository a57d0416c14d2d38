// `samsa queue purge`, `delete` and `redrive`: change a queue of RabbitMQ's clients.

import { uploadBeforeDeletion } from '@samsa/kafka-client/bucket/deletion'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import {
  deleteQueue,
  findQueue,
  purgeQueue,
  type QueueName,
  redriveQueue,
} from '@samsa/kafka-client/queues'
import { visible } from '@samsa/proto/text'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import { type Io, write } from '../command/io.ts'
import { integer } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { printJson } from '../format/print.ts'
import { waitWithProgress } from './backup-wait.ts'
import { vhostOption } from './queue-list.ts'

const oneQueue = { positionals: '<queue>', positionalsMin: 1, positionalsMax: 1 }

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
    ...oneQueue,
    options: { vhost: vhostOption, yes: yesOption },
    async run(invocation) {
      const { options, positionals, cluster, io, json } = invocation
      const queue = { vhost: options.vhost, name: positionals[0] ?? '' }
      await confirm(invocation, () => [`Queue ${queue.name} of ${queue.vhost} ${words.loss}.`])
      await change(cluster, queue, io)
      if (json) await printJson(io, { ...queue, [words.done]: true })
      else await write(io.stdout, `queue ${queue.name} ${words.done}\n`)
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
  ...oneQueue,
  options: { vhost: vhostOption, count: integer('N', 'Send at most this many.', { min: 1 }) },
  notes: `Name the queue that holds the dead letters. Each goes to the queue that gave it up last,
by the default exchange, and is removed once it is stored there. If that is interrupted, it may be
in both queues.`,
  async run({ options: { vhost, count }, positionals: [name = ''], cluster, io, json }) {
    const result = await redriveQueue(cluster, { vhost, name }, count ?? Infinity)
    if (json) await printJson(io, result)
    else await write(io.stdout, `${counted(result.sent, 'message')} sent back\n`)
    if (result.problem !== null) throw new CommandError(`others stay: ${visible(result.problem)}`)
  },
})

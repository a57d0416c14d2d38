// The dialogs that purge a queue, and that send dead letters back to their queues.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { QueueDescription, Redriven } from '../../model.ts'
import { pathTo } from '../address.ts'
import { Dialog, field } from '../parts/dialog.ts'
import { send } from '../server.ts'
import { counted, visible } from '../text/format.ts'
import { countText } from './queues.ts'

type QueueInfo = QueueDescription['queue']

interface ChangeProps {
  readonly queue: QueueInfo
  readonly onClose: () => void
  readonly reload: () => void
}

export function PurgeQueue({ queue, onClose, reload }: ChangeProps): JSX.Element {
  const [typed, setTyped] = useState('')
  const path = `/api${pathTo('queues', queue.vhost, queue.name)}/purge`
  return h(
    Dialog,
    {
      title: `Purge queue ${visible(queue.name)}`,
      action: 'Purge messages',
      isDanger: true,
      isReady: typed === queue.name,
      preview:
        `All messages that are ready by then will be deleted (now: ${countText(queue.messages_ready)}). ` +
        'Unacknowledged ones stay. This cannot be undone.',
      onClose,
      onAction: () => send(path, { confirm: typed }).finally(reload),
    },
    field({ label: 'Type the queue name to confirm', value: typed, onInput: setTyped }),
  )
}

interface RedriveProps extends ChangeProps {
  /** The queues that hold dead letters: at least one. */
  readonly sources: readonly QueueInfo[]
}

/** Messages for each request, so that the dialog can show its progress. */
const stepMax = 100

export function RedriveQueue({ queue, sources, onClose, reload }: RedriveProps): JSX.Element {
  const [source, setSource] = useState(sources[0] ?? queue)
  const [typed, setTyped] = useState<string>()
  const most = typed ?? String(Math.min(source.messages_ready ?? 1, 1_000))
  const path = `/api${pathTo('queues', source.vhost, source.name)}/redrive`
  const others = source === queue ? '' : `, which need not be ${visible(queue.name)}`
  const [progress, setProgress] = useState<{ sent: number; isDone: boolean } | null>(null)
  const redrive = async () => {
    // No more than were there, because a message that fails again comes back.
    const all = Math.min(Number(most), source.messages_ready ?? Infinity)
    let sent = 0
    for (let isDone = false; !isDone;) {
      const step = await send<Redriven>(path, { count: Math.min(stepMax, all - sent) })
      sent += step.sent
      isDone = step.sent === 0 || sent >= all
      setProgress({ sent, isDone: isDone && step.problem === null })
      if (step.problem !== null) throw new Error(`the others stay: ${step.problem}`)
    }
    return 'stay'
  }
  return h(
    Dialog,
    {
      title: `Redrive the dead letters in ${visible(source.name)}`,
      action: progress?.isDone ? 'Close' : 'Redrive messages',
      isReady: Number(most) > 0,
      preview:
        progress === null
          ? `Each message will move to the queue that gave it up last${others}. The oldest goes ` +
            'first. The redrive stops at a message that cannot be sent back.'
          : `Sent back${progress.isDone ? '' : ' so far'}: ${counted(progress.sent, 'message')}.`,
      onClose,
      onAction: async () => progress?.isDone || (await redrive().finally(reload)),
    },
    sources.length > 1 &&
      field({
        label: 'From queue',
        value: source.name,
        onInput: (chosen) => setSource(sources.find(({ name }) => name === chosen) ?? source),
        choices: sources.map(({ name }) => name),
      }),
    field({ label: 'At most', type: 'number', value: most, onInput: setTyped, isRequired: true }),
  )
}

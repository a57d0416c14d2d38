// Checks the workers of all protocols: no stored task is lost or stuck, none comes again once the
// broker has called it finished, and a promoted mirror has exactly the unfinished ones. Pure.

import type { Anomaly, AnomalyKind } from './anomaly.ts'
import { eventsOf } from './check-progress.ts'
import { lateMsMax } from './check-queues.ts'
import type { HistoryEvent } from './history.ts'
import { scheduleName } from './work-events.ts'

export function checkWork(events: readonly HistoryEvent[]): Anomaly[] {
  const own = events.filter((event) => 'task' in event)
  return [...Map.groupBy(own, ({ task }) => task)].flatMap(([task, story]) =>
    Array.from(checkTask(task, story), ([kind, what]) => {
      return { kind, partition: -1, detail: `task ${task} ${what}` }
    }),
  )
}

function* checkTask(
  task: string,
  story: readonly HistoryEvent[],
): Generator<[AnomalyKind, string]> {
  const [stored] = eventsOf(story, 'taskStored')
  const [finished] = eventsOf(story, 'taskFinished')
  const takes = eventsOf(story, 'taskTaken')
  const done = takes.find(({ answer }) => answer === 'finish')
  const isScheduled = task.startsWith(`${scheduleName}@`)
  if (!isScheduled && eventsOf(story, 'taskSent').length === 0) yield ['phantom', 'was never sent']
  for (const { protocol, region, askedMs, atMs } of takes) {
    if (region === 'mirror' && done?.region === 'source') {
      yield ['delivered again', `was finished at the source, and the mirror gave it to ${protocol}`]
    } else if (finished !== undefined && askedMs > finished.atMs) {
      yield [
        'delivered again',
        `was finished at ${finished.atMs}, and ${protocol} got it at ${atMs}`,
      ]
    }
  }
  if (stored === undefined) return
  if (done === undefined) yield ['lost', `was stored at ${stored.atMs}, and never finished`]
  else if (!stored.waits && done.atMs > stored.atMs + lateMsMax) {
    yield ['no progress', `was stored at ${stored.atMs}, and finished at ${done.atMs}`]
  }
}

// What the queues of a client hold until it closes. Handles of the same queue share their parts, so
// an application may ask for a queue in every request.

import type { Queue as QueueDescription } from '@samsa/proto/grpc/gen/jobs'
import type { AdminContext } from '../admin.ts'
import type { CloseOptions } from '../closing.ts'
import { Producer, type ProducerContext, type ProducerOptions } from '../producer.ts'
import { DeadJobs, type TopicReads } from './dead-jobs.ts'
import { JobSender } from './job-sender.ts'
import { JobWaits } from './job-waits.ts'
import type { JobWorker } from './job-worker.ts'

export interface PartsContext extends AdminContext, ProducerContext {
  readonly client: TopicReads & { producer(options: ProducerOptions): Producer }
}

export interface Parts {
  readonly sender: JobSender
  readonly dead: DeadJobs
  readonly waits: JobWaits
}

export class QueueParts {
  /** Those that are not closed yet. */
  readonly workers = new Set<Pick<JobWorker, 'close'>>()
  readonly #context: PartsContext
  readonly #parts = new Map<string, Parts>()

  constructor(context: PartsContext) {
    this.#context = context
  }

  of(queue: string, { topicId, groupId, deadLetterTopic }: QueueDescription): Parts {
    const key = `${topicId}:${deadLetterTopic}`
    const known = this.#parts.get(key)
    if (known !== undefined) return known
    const options = { autoCreateTopics: false }
    const producer = this.#context.client.producer(options)
    const created = {
      // Not one of the client's producers, whose close would wait for jobs that callers gave up.
      sender: new JobSender(this.#context, queue, new Producer(this.#context, options)),
      dead: new DeadJobs({ ...this.#context, producer, queue, groupId, deadLetterTopic }),
      waits: new JobWaits(this.#context, queue),
    }
    this.#parts.set(key, created)
    return created
  }

  async closeWorkers(options: CloseOptions): Promise<void> {
    await Promise.all(Array.from(this.workers, (worker) => worker.close(options)))
  }

  async flush(): Promise<void> {
    await Promise.all(Array.from(this.#parts.values(), ({ sender }) => sender.flush()))
  }
}

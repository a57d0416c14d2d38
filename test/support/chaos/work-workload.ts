// Senders and workers of every protocol, on queues that each protocol has declared itself, and on
// one that they share. They move from node to node. At the end they leave some tasks unfinished
// between finished ones, and go on at the promoted mirror.

import { setTimeout as delay } from 'node:timers/promises'
import { fetchShareOffsets } from '@samsa/kafka-client/queues/share-groups'
import { changeConfigs } from '@samsa/kafka-client/topics/configs'
import { jobGroupOf } from '@samsa/proto/record/jobs'
import type { Cluster } from '../conformance/cluster.ts'
import { SeededRandom } from '../conformance/random.ts'
import { waitFor } from '../conformance/wait.ts'
import { lateMsMax } from './check-queues.ts'
import { within } from './deadline.ts'
import { type History, valueOf } from './history.ts'
import { lockMs } from './queue-events.ts'
import type { Answer, Region } from './work-events.ts'
import {
  callMsMax,
  kafkaAt,
  type Link,
  type Protocol,
  protocols,
  scheduleJobs,
} from './work-links.ts'

/** The first protocol of a queue declares it. RocketMQ's groups cannot have a queue's name. */
const queues: Readonly<Record<string, readonly [Protocol, ...Protocol[]]>> = {
  'of-amqp': ['amqp'],
  'of-stomp': ['stomp'],
  'of-http': ['http'],
  'of-jobs': ['jobs'],
  'of-rocketmq': ['rocketmq'],
  'of-all': ['amqp', 'stomp', 'http', 'jobs', 'kafka'],
}
const groupOf = (queue: string) => (queue === 'of-rocketmq' ? queue : jobGroupOf(queue))
const pauseMs = 400
const linkMsMax = 60_000
/** A worker that asks one node at a time soon gives up on one that is frozen or cut off. */
const requestMsMax = 6_000
/** Of the last tasks of a queue, every fourth waits for the promotion. */
const lastTasks = 12

export class WorkWorkload {
  readonly #history: History
  readonly #random: SeededRandom
  readonly #open = new Set<string>()
  readonly #waiting = new Set<string>()
  readonly #released = new Set<string>()
  readonly #done = new Set<string>()
  /** For the report of a wait that does not end. */
  readonly #lastErrors = new Map<string, string>()
  readonly #hasWorked = new Set<string>()
  /** Clients then stay where they are, and wait for a node that pauses. */
  #isCalm = false
  #cluster: Cluster
  #region: Region = 'source'
  #senders: Promise<void>[] = []
  #workers: Promise<void>[] = []
  #isSending = true
  #isWorking = true
  #sent = 0

  private constructor(history: History, cluster: Cluster, seed: number) {
    this.#history = history
    this.#cluster = cluster
    this.#random = new SeededRandom(seed)
  }

  /** Resolves when each queue has had a task finished. */
  static async start(
    history: History,
    cluster: Cluster,
    seed: number,
    { isCalm = false } = {},
  ): Promise<WorkWorkload> {
    const workload = new WorkWorkload(history, cluster, seed)
    workload.#isCalm = isCalm
    await workload.#sendToEach(1)
    await scheduleJobs(cluster.first, 'of-jobs')
    if (!isCalm) await shortenLocks(cluster)
    workload.#startWorkers()
    await workload.#until('a task of each queue', () => workload.#open.size === 0)
    workload.#senders = pairs()
      .filter(([, protocol]) => protocol !== 'kafka')
      .map(([queue, protocol]) => workload.#keepSending(queue, protocol))
    return workload
  }

  /** Ends with all clients closed, and only the waiting tasks unfinished. */
  async stop(): Promise<void> {
    this.#isSending = false
    await Promise.all(this.#senders)
    for (const pair of pairs()
      .map(String)
      .filter((one) => !this.#hasWorked.has(one))) {
      this.#complain(`${pair} has never got a task: ${this.#lastErrors.get(pair)}`)
    }
    await this.#drain()
    await this.#sendToEach(lastTasks, (number) => number % 4 === 0)
    await this.#drain()
    await this.#stopWorkers()
  }

  async finishAt(mirror: Cluster): Promise<void> {
    this.#cluster = mirror
    this.#region = 'mirror'
    for (const task of this.#waiting) this.#open.add(task)
    this.#waiting.clear()
    await this.#sendToEach(1)
    this.#startWorkers()
    await this.#drain()
    await this.#stopWorkers()
  }

  #startWorkers(): void {
    this.#isWorking = true
    this.#workers = pairs().flatMap(([queue, protocol]) =>
      Array.from({ length: queue === 'of-all' ? 1 : 2 }, () => this.#keepWorking(queue, protocol)),
    )
  }

  async #stopWorkers(): Promise<void> {
    this.#isWorking = false
    await Promise.all(this.#workers)
  }

  /** The brokers must agree, because an answer may have been lost. */
  async #drain(): Promise<void> {
    const client = kafkaAt(this.#cluster.first)
    const isDrained = async () => {
      for (const queue of Object.keys(queues)) {
        const offsets = await fetchShareOffsets(client, groupOf(queue))
        const lag = offsets.reduce((sum, one) => sum + (one.lag ?? Infinity), 0)
        const waiting = [...this.#waiting].filter((task) => task.startsWith(`${queue}:`))
        if (lag > waiting.length) throw new Error(`${queue} has a lag of ${lag}`)
      }
      return true
    }
    const noted = (error: unknown) => void this.#lastErrors.set('lag', String(error))
    await this.#until(
      'all tasks',
      async () => this.#open.size === 0 && (await isDrained().catch(noted)) === true,
    ).catch((error: unknown) => this.#complain(String(error)))
    client.close()
  }

  async #sendToEach(count: number, waits?: (number: number) => boolean): Promise<void> {
    for (const [queue, [protocol]] of Object.entries(queues)) {
      let sent = 0
      await this.#until(`${queue} to take tasks`, async () => {
        await this.#linked(queue, protocol, async (link) => {
          for (; sent < count; sent++) await this.#send(link, queue, waits?.(sent) === true)
        })
        return sent === count
      })
    }
  }

  async #keepSending(queue: string, protocol: Protocol): Promise<void> {
    while (this.#isSending) {
      await this.#linked(queue, protocol, async (link, isYoung) => {
        while (this.#isSending && isYoung()) {
          await this.#send(link, queue, false)
          await delay(pauseMs)
        }
      })
    }
  }

  async #send(link: Link, queue: string, waits: boolean): Promise<void> {
    const task = valueOf(queue, this.#sent++)
    this.#history.add({ type: 'taskSent', task })
    if (waits) this.#waiting.add(task)
    await within(callMsMax, link.send?.(task) ?? Promise.resolve()).catch((error: unknown) => {
      this.#waiting.delete(task)
      throw error
    })
    this.#history.add({ type: 'taskStored', task, waits })
    if (!waits && !this.#done.has(task)) this.#open.add(task)
  }

  async #keepWorking(queue: string, protocol: Protocol): Promise<void> {
    const history = this.#history
    while (this.#isWorking) {
      let askedMs = history.nowMs()
      await this.#linked(queue, protocol, (link, isYoung) => {
        const working = link.work({
          isOpen: () => this.#isWorking && isYoung(),
          onAsking: () => (askedMs = history.nowMs()),
          take: (task) => {
            const answer = this.#answerTo(task)
            history.add({
              type: 'taskTaken',
              task,
              protocol,
              region: this.#region,
              askedMs,
              answer,
            })
            this.#hasWorked.add(String([queue, protocol]))
            return answer
          },
          onFinished: (task) => history.add({ type: 'taskFinished', task }),
        })
        return this.#isCalm ? working : within(linkMsMax + callMsMax, working)
      })
    }
  }

  #answerTo(task: string): Answer {
    if (this.#waiting.has(task)) return 'hold'
    if (!this.#released.has(task) && this.#random.next() < 0.1) {
      this.#released.add(task)
      return 'release'
    }
    this.#done.add(task)
    this.#open.delete(task)
    return 'finish'
  }

  /** Faults break links all the time. An error that lasts shows as tasks that are not done. */
  async #linked(
    queue: string,
    protocol: Protocol,
    use: (link: Link, isYoung: () => boolean) => Promise<void>,
  ): Promise<void> {
    const node = this.#random.pick(this.#cluster.nodes)
    const opening = protocols[protocol](node, queue, this.#isCalm ? callMsMax : requestMsMax)
    const endMs = performance.now() + linkMsMax / 4 + this.#random.below(linkMsMax / 2)
    try {
      await use(await within(callMsMax, opening), () => this.#isCalm || performance.now() < endMs)
    } catch (error) {
      this.#lastErrors.set(String([queue, protocol]), String(error))
      const detail = `${protocol} at ${queue}: ${String(error)}`
      this.#history.add({ type: 'clientError', detail })
      await delay(pauseMs)
    } finally {
      // Also a link that opens too late.
      opening.then(
        (link) => link.destroy(),
        () => {},
      )
    }
  }

  async #until(what: string, isMet: () => boolean | Promise<boolean>): Promise<void> {
    await waitFor(isMet, { what, timeoutMs: lateMsMax }).catch((error: unknown) => {
      const open = [...this.#open].slice(0, 5).join(' ')
      throw new Error(
        `${String(error)}; open: ${open}; last errors: ${JSON.stringify([...this.#lastErrors])}`,
      )
    })
  }

  #complain(detail: string): void {
    this.#history.add({ type: 'complaint', partition: -1, detail: `workers: ${detail}` })
  }
}

/** Each new leader reserves the jobs for that long, and faults come more often than every 30 s. */
async function shortenLocks(cluster: Cluster): Promise<void> {
  const client = kafkaAt(cluster.first)
  const changes = [{ name: 'share.record.lock.duration.ms', value: String(2 * lockMs) }]
  for (const queue of ['of-jobs', 'of-all']) {
    await changeConfigs(client, { type: 'group', name: groupOf(queue) }, changes)
  }
  client.close()
}

function pairs(): (readonly [queue: string, protocol: Protocol])[] {
  return Object.entries(queues).flatMap(([queue, all]) => all.map((one) => [queue, one] as const))
}

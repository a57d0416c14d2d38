// The schedules on a running broker: starts and stops a runner for each schedule whose partition
// this broker leads.

import { configKey, type MetadataImage } from '@samsa/controller/image'
import { partitionOfKey } from '@samsa/proto/record/murmur2'
import { schedulesConfig } from '@samsa/proto/schedule-times'
import { parseSchedules, type Schedules } from '../../../config/schedules.ts'
import { ConfigError } from '../../../config/value.ts'
import { Counter } from '../../../runtime/prometheus.ts'
import type { FeatureContext } from '../../feature.ts'
import { type LedSchedule, type RunnerContext, runSchedule } from './runner.ts'

const topicPrefix = configKey('topic', '')

export class ScheduleService {
  readonly #node: FeatureContext
  readonly #onRun: RunnerContext['onRun']
  readonly #byTopic = new Map<string, Schedules>()
  /** By topic id, partition and name. */
  readonly #running = new Map<string, { led: LedSchedule; stop: AbortController }>()
  #unsubscribe = () => {}

  constructor(node: FeatureContext) {
    this.#node = node
    const runs = new Counter({
      name: 'samsa_schedule_runs_total',
      help: 'Attempts to append the record of a schedule, by their result.',
      labelNames: ['topic', 'result'],
      registers: [node.registry],
    })
    this.#onRun = (topic, result) => runs.inc({ topic, result })
  }

  start(): void {
    const { controller, metadata } = this.#node
    this.#unsubscribe = controller.subscribe((image, { changedConfigs }) =>
      this.#update(image, changedConfigs),
    )
    this.#update(metadata(), metadata().configs.keys())
  }

  stop(): void {
    this.#unsubscribe()
    for (const { stop } of this.#running.values()) stop.abort()
  }

  #update(image: MetadataImage, changedConfigs: Iterable<string>): void {
    for (const key of changedConfigs) {
      if (!key.startsWith(topicPrefix)) continue
      this.#read(key.slice(topicPrefix.length), image.configs.get(key)?.get(schedulesConfig))
    }
    if (this.#byTopic.size + this.#running.size === 0) return
    const wanted = new Map(this.#led(image))
    for (const [key, { led, stop }] of this.#running) {
      if (wanted.get(key)?.schedule === led.schedule) continue
      stop.abort()
      this.#running.delete(key)
    }
    for (const [key, led] of wanted) {
      if (this.#running.has(key)) continue
      const stop = new AbortController()
      this.#running.set(key, { led, stop })
      const context = { ...this.#node, services: this.#node.services(), onRun: this.#onRun }
      // It never rejects.
      void runSchedule(led, context, stop.signal)
    }
  }

  #read(topic: string, text: string | undefined): void {
    this.#byTopic.delete(topic)
    try {
      if (text !== undefined) this.#byTopic.set(topic, parseSchedules(text))
    } catch (error) {
      // The controller may run on a Node that knows more time zones.
      if (!(error instanceof ConfigError)) throw error
      const about = { topic, problem: error.message }
      this.#node.logger.warn(about, 'this node cannot run the schedules of a topic')
    }
  }

  *#led({ topicsByName }: MetadataImage): Generator<[key: string, LedSchedule], void> {
    for (const [topicName, schedules] of this.#byTopic) {
      const topic = topicsByName.get(topicName)
      if (topic === undefined) this.#byTopic.delete(topicName)
      if (topic === undefined || this.#node.topicConfig(topicName).isMirror) continue
      const { id: topicId, partitions } = topic
      for (const [name, schedule] of schedules) {
        const { key } = schedule
        const partition =
          key === undefined ? 0 : partitionOfKey(Buffer.from(key), partitions.length)
        if (partitions[partition]?.leader !== this.#node.nodeId) continue
        const led = { topic: topicName, topicId, partition, name, schedule }
        yield [`${topicId}:${partition}:${name}`, led]
      }
    }
  }
}

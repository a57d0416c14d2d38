// The registry on any node: takes each request to the leader of `_schemas`, and repeats it through
// changes of leader where that is safe. It keeps no schemas, so it has none that are out of date.

import { backoffMs } from '@samsa/base/backoff'
import { schemasTopic } from '@samsa/controller/topic-names'
import { Leaders, type LeadersOptions } from '../../peer/gateway/leaders.ts'
import { retryMsMax, retryMsMin } from '../../peer/gateway/limits.ts'
import type { LinksOf } from '../../peer/gateway/service.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { gaugesIn, type MetricsRegistry } from '../../runtime/prometheus.ts'
import { calls } from './calls.ts'
import { isDeletion, type Reply } from './core/decide.ts'
import { type Refusal, refuse } from './errors.ts'
import { Leader, type LeaderOptions, type Question } from './leader.ts'
import { heapFraction, retryTimeoutMs } from './limits.ts'
import { Ownership, type OwnershipOptions } from './ownership.ts'
import { SchemaThreads } from './thread/schema-threads.ts'
import type { CallRegistry, ResponseOf } from './types.ts'

export interface RegistryOptions
  extends Omit<LeaderOptions & LeadersOptions & OwnershipOptions, 'threads' | 'bytesMax'> {
  readonly heapBytesMax: number
  readonly metrics: MetricsRegistry
}

/** After these, a change may or may not be stored. */
const uncertain: readonly Refusal[] = ['timeout', 'forwarding']

export class Registry {
  readonly #options: RegistryOptions
  readonly #threads: SchemaThreads
  readonly #ownership: Ownership
  readonly #here: Leader
  readonly #leaders: Leaders
  readonly #links: LinksOf<typeof calls.registry>

  constructor(options: RegistryOptions, threads = new SchemaThreads(options.timers)) {
    const bytesMax = Math.floor(options.heapBytesMax * heapFraction)
    this.#options = options
    this.#threads = threads
    this.#ownership = new Ownership(options)
    this.#here = new Leader({ ...options, threads, bytesMax }, this.#ownership)
    this.#leaders = new Leaders(options)
    this.#links = options.gateway.serve(calls.registry, {
      onCall: (_, question) => this.#here.respond(question),
    })
    const gauge = gaugesIn(options.metrics)
    const store = () => this.#here.store
    gauge(
      'samsa_registry_versions',
      'Versions of schemas that this node has loaded.',
      () => store()?.state.versionCount ?? 0,
    )
    gauge('samsa_registry_bytes', 'The memory of schemas.', () => store()?.state.sizeBytes ?? 0)
    gauge('samsa_registry_limit_bytes', 'Its limit.', () => bytesMax)
    gauge(
      'samsa_registry_unreadable_records',
      `Records of ${schemasTopic} that were skipped.`,
      () => store()?.unreadableCount ?? 0,
    )
  }

  readonly call: CallRegistry = async (who, name, request, onChanged) => {
    const { clock } = this.#options
    const caller = who && { principal: who.principal, host: who.host, listener: who.listener }
    const deadlineMs = clock.monotonicMs() + retryTimeoutMs
    for (let retries = 0; ; retries++) {
      this.#ownership.refuseIfOff({ isValidation: caller === null })
      const reply = await this.#attempt({ caller, name, request })
      if ('answer' in reply) {
        if (reply.isChange) onChanged?.()
        return reply.answer as ResponseOf<typeof name>
      }
      const { refusal, message } = reply
      // A second deletion of the latest version would take the one before it.
      const repeats = refusal === 'noLeader' || (uncertain.includes(refusal) && !isDeletion(name))
      const isOver = this.#leaders.isClosed || clock.monotonicMs() >= deadlineMs
      if (!repeats || isOver) refuse(refusal, message)
      await this.#leaders.pause(backoffMs(retries, [retryMsMin, retryMsMax]))
    }
  }

  async #attempt(question: Question): Promise<Reply> {
    const topic = this.#options.image().topicsByName.get(schemasTopic)
    if (topic === undefined) return this.#here.respond(question)
    const leader = topic.partitions[0]?.leader ?? -1
    const leaderless = { refusal: 'noLeader', message: `${schemasTopic} has no leader.` } as const
    if (leader < 0) return leaderless
    try {
      const call = () => this.#links.linkTo(leader).call(question)
      return (await this.#leaders.call({ topicId: topic.id, partition: 0 }, call, 0)) ?? leaderless
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error
      const what = `Node ${leader} did not answer, and may have carried out the request`
      return { refusal: 'forwarding', message: `${what}: ${error.message}.` }
    }
  }

  onMetadata(): void {
    this.#here.onMetadata()
    this.#leaders.onMetadata()
  }

  close(): Promise<void> {
    this.#leaders.close()
    return this.#threads.close()
  }
}

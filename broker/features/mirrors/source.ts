// The cluster that a mirror follows, as a client sees it. Owns the connections to it.

import { setMaxListeners } from 'node:events'
import type { MirrorImage } from '@samsa/controller/image'
import { parseAddresses } from '@samsa/kafka-client/addresses'
import { ClientError } from '@samsa/kafka-client/client-error'
import { Cluster, type Topic } from '@samsa/kafka-client/cluster'
import { KafkaError } from '@samsa/kafka-client/errors'
import { decodeAccess } from '@samsa/kafka-client/mirror/access'
import { namesMax, requestTimeoutMs } from './limits.ts'

export class Source {
  readonly cluster: Cluster
  readonly #clusterId: string | null
  readonly #closing = new AbortController()

  /** With a null id, any cluster may answer. */
  constructor(
    { source, access }: Pick<MirrorImage, 'source' | 'access'>,
    clusterId: string | null,
  ) {
    this.#clusterId = clusterId
    // Each fetch and connection listens to it.
    setMaxListeners(0, this.signal)
    this.cluster = new Cluster({
      bootstrap: parseAddresses(source),
      security: decodeAccess(access),
      requestTimeoutMs,
      signal: this.signal,
    })
  }

  get signal(): AbortSignal {
    return this.#closing.signal
  }

  /** Those of these topics (null: all) that exist, and that the mirror's user may see. */
  async topics(names: readonly string[] | null): Promise<Topic[]> {
    const topics = await this.cluster.listTopics(names)
    const found = this.cluster.clusterId ?? ''
    if (found === (this.#clusterId ?? found)) return topics
    throw new ClientError(`the source is cluster ${this.#clusterId}, but ${found} answers there`)
  }

  close(): void {
    this.#closing.abort()
    this.cluster.close()
  }
}

/** Null if the source lacks the API. Some name it in ApiVersions, and refuse every request. */
export async function ifServed<T>(
  cluster: Cluster,
  api: Parameters<Cluster['serves']>[0],
  read: () => Promise<T>,
): Promise<T | null> {
  if (!(await cluster.serves(api))) return null
  return read().catch((error: unknown) => {
    if (error instanceof KafkaError && error.kafkaError === 'UNSUPPORTED_VERSION') return null
    throw error
  })
}

/** Without the client's advice, which names the options of a command. */
export function reasonOf(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error)
  return error instanceof ClientError ? message.replace(/(; |, see --).*/s, '') : message
}

/** The first few, and how many more. */
export function named(names: readonly string[]): string {
  const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : ''
  return names.slice(0, namesMax).join(', ') + more
}

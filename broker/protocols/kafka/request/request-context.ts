// The context of one request: its client, and the pooled memory that the response uses until it is
// sent.

import type { Chunk, ChunkPool } from '../../../network/chunk-pool.ts'
import type { Connection } from '../../../network/connection.ts'
import type { RequestContext } from '../handlers/handler.ts'

export class ConnectionRequestContext implements RequestContext {
  readonly apiVersion: number
  readonly clientId: string | null
  readonly connection: Connection
  readonly #pool: ChunkPool
  #borrowed: Chunk[] | null = null

  constructor(o: {
    apiVersion: number
    clientId: string | null
    connection: Connection
    pool: ChunkPool
  }) {
    this.apiVersion = o.apiVersion
    this.clientId = o.clientId
    this.connection = o.connection
    this.#pool = o.pool
  }

  get principal(): string {
    return this.connection.principal
  }

  get clientHost(): string {
    return this.connection.remoteHost
  }

  get listener(): string {
    return this.connection.listener
  }

  get signal(): AbortSignal {
    return this.connection.signal
  }

  get sendsFiles(): boolean {
    return this.connection.sendsFiles
  }

  allocate(sizeBytes: number): Buffer {
    const chunk = this.#pool.acquire(sizeBytes)
    if (this.#borrowed === null) this.#borrowed = [chunk]
    else this.#borrowed.push(chunk)
    return chunk.buffer
  }

  allocatableBytes(): number | null {
    return this.#pool.fetchBytes
  }

  hasMemoryFor(sizeBytes: number, isFirst: boolean): boolean {
    return this.#pool.admitsRead(sizeBytes, isFirst, this.#borrowed)
  }

  /** Returns the pooled memory; undefined when none was used. */
  get release(): (() => void) | undefined {
    const borrowed = this.#borrowed
    if (borrowed === null) return undefined
    return () => {
      for (const chunk of borrowed.splice(0)) chunk.release()
    }
  }
}

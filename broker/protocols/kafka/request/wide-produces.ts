// Produce requests with so many partitions that they are handled in time slices. Owns their order:
// the connection's later requests wait for the response, so that their batches cannot overtake.

import { LimitedTasks } from '@samsa/base/limited-tasks'
import { apis } from '@samsa/proto/kafka/apis'
import { DecodeError } from '@samsa/proto/wire/errors'
import { Reader } from '@samsa/proto/wire/reader'
import type { Connection } from '../../../network/connection.ts'
import { producedAtOnceMax, wideProducesMax } from '../handlers/shared/limits.ts'

/** A topic without a name or partitions. */
const elementBytesMin = 3

/** `reader` is positioned after the header, and stays there. An invalid request may be wide. */
export function isWide({ buffer, position, end }: Reader, apiVersion: number): boolean {
  if (end - position <= producedAtOnceMax * elementBytesMin) return false
  try {
    apis.produce.request.decode(new Reader(buffer, position, end, producedAtOnceMax), apiVersion)
    return false
  } catch (error) {
    if (error instanceof DecodeError) return true
    throw error
  }
}

export class WideProduces {
  readonly #tasks = new LimitedTasks(wideProducesMax)
  readonly #ends = new Map<Connection, Promise<unknown>>()

  /** Resolves when the connection's wide request has ended; undefined if it has none. */
  endOf(connection: Connection): Promise<unknown> | undefined {
    return this.#ends.size === 0 ? undefined : this.#ends.get(connection)
  }

  run<Response>(connection: Connection, respond: () => Promise<Response>): Promise<Response> {
    const answered = this.#tasks.run(respond)
    const end = answered.catch(() => undefined)
    this.#ends.set(connection, end)
    // The waiting requests start directly after this, so none that arrives later gets between.
    void end.then(() => this.#ends.delete(connection))
    return answered
  }
}

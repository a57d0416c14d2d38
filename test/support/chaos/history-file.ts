// The history of a long run as a file of JSON lines. Half an hour produces millions of events,
// which would take more than a gigabyte in the process that runs the clients.

import { createReadStream, createWriteStream, type WriteStream } from 'node:fs'
import { createInterface } from 'node:readline'
import { finished } from 'node:stream/promises'
import { History, type HistoryEvent } from './history.ts'

export class FileHistory extends History {
  readonly #file: WriteStream

  constructor(path: string) {
    super()
    this.#file = createWriteStream(path)
    this.onEvent((event) => {
      // Clients of a failed run may still be running.
      if (!this.#file.writableEnded) this.#file.write(`${JSON.stringify(event)}\n`)
    })
  }

  async close(): Promise<void> {
    this.#file.end()
    await finished(this.#file)
  }
}

/** Reads line by line, because the file may be larger than the longest possible string. */
export async function readHistory(path: string): Promise<HistoryEvent[]> {
  const events: HistoryEvent[] = []
  for await (const line of createInterface({ input: createReadStream(path) })) {
    events.push(JSON.parse(line) as HistoryEvent)
  }
  return events
}

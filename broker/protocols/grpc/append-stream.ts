// An AppendStream call: reads appends while there is room, and returns the results, many in one
// message. An append counts as pending until the caller has read its result, so that a caller that
// reads no results is not read either.

import type { AppendResultInit, AppendStreamResponseInit } from '@samsa/proto/grpc/gen/storage'
import type { ByteBudget } from '../../runtime/byte-budget.ts'
import type { YoungMemory } from '../../runtime/young-memory.ts'
import type { StreamAppendMessage } from './append-decoding.ts'
import type { Appender } from './appender.ts'
import type { Call } from './calls/call.ts'
import { failureOf } from './failure.ts'
import { streamAppendBytesMax } from './limits.ts'

export type AppendCall = Call<StreamAppendMessage[], AppendStreamResponseInit>

interface Done {
  readonly result: AppendResultInit
  readonly sizeBytes: number
}

export interface AppendStreamOptions {
  readonly appender: Appender
  readonly budget: ByteBudget
  readonly memory: Pick<YoungMemory, 'shortLived'>
}

export class AppendStream {
  readonly #call: AppendCall
  readonly #appender: Appender
  readonly #budget: ByteBudget
  readonly #memory: Pick<YoungMemory, 'shortLived'>
  /** Results waiting to be sent, and those being sent. */
  #done: Done[] = []
  #sent: Done[] | null = null
  #inFlightCount = 0
  #bytes = 0
  #isPaused = false
  #isWaiting = false
  #hasEnded = false
  #isClosed = false

  constructor(call: AppendCall, { appender, budget, memory }: AppendStreamOptions) {
    this.#call = call
    this.#appender = appender
    this.#budget = budget
    this.#memory = memory
    call.on('data', (appends) => this.#receive(appends))
    call.on('end', () => {
      this.#hasEnded = true
      this.#finishIfDone()
    })
    call.onClosed(() => this.#close())
  }

  #receive(appends: StreamAppendMessage[]): void {
    for (const one of appends) this.#start(one)
    this.#pauseIfFull()
  }

  #start({ id, append, refusal }: StreamAppendMessage): void {
    const sizeBytes = bytesOf(append) + overheadBytes
    this.#inFlightCount++
    this.#bytes += sizeBytes
    this.#budget.take(sizeBytes)
    this.#memory.shortLived(sizeBytes)
    if (refusal !== undefined) {
      return this.#finish({ result: { id, error: failureOf(refusal) }, sizeBytes })
    }
    void this.#appender.append(append, this.#call.caller).then(
      (appended) => this.#finish({ result: { id, appended }, sizeBytes }),
      (error: unknown) => this.#finish({ result: { id, error: failureOf(error) }, sizeBytes }),
    )
  }

  #pauseIfFull(): void {
    if (this.#isPaused || this.#hasRoom()) return
    this.#isPaused = true
    this.#call.pause()
    this.#resumeIfRoom()
  }

  #hasRoom(): boolean {
    return this.#bytes <= streamAppendBytesMax && !this.#budget.isSpent
  }

  /** Resumes a paused call if there is room; while the shared budget is spent, waits for it. */
  #resumeIfRoom(): void {
    if (!this.#isPaused || this.#isClosed) return
    if (this.#hasRoom()) {
      this.#isPaused = false
      this.#call.resume()
    } else if (this.#budget.isSpent && !this.#isWaiting) {
      this.#isWaiting = true
      this.#budget.wait(() => {
        this.#isWaiting = false
        this.#resumeIfRoom()
      })
    }
  }

  #finish(done: Done): void {
    if (this.#isClosed) return this.#release([done])
    this.#done.push(done)
    // Results of one event-loop iteration are sent in one message.
    if (this.#sent === null && this.#done.length === 1) setImmediate(() => this.#send())
  }

  #send(): void {
    if (this.#sent !== null || this.#isClosed || this.#done.length === 0) return
    const sent = this.#done
    this.#sent = sent
    this.#done = []
    this.#call.write({ results: sent.map(({ result }) => result) }, () => {
      // `close` has released them already.
      if (this.#isClosed) return
      this.#sent = null
      this.#release(sent)
      this.#send()
      this.#resumeIfRoom()
      this.#finishIfDone()
    })
  }

  #release(done: readonly Done[]): void {
    for (const { sizeBytes } of done) {
      this.#inFlightCount--
      this.#bytes -= sizeBytes
      this.#budget.give(sizeBytes)
    }
  }

  #finishIfDone(): void {
    if (!this.#hasEnded || this.#inFlightCount > 0 || this.#isClosed) return
    this.#isClosed = true
    this.#call.end()
  }

  /** Pending appends are completed without a result. */
  #close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#release([...this.#done.splice(0), ...(this.#sent ?? [])])
    this.#sent = null
  }
}

/** Approximate size of the objects of an append. */
const overheadBytes = 512

function bytesOf({ batch, records }: StreamAppendMessage['append']): number {
  return (batch ?? records)?.length ?? 0
}

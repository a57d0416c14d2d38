// Sends a request to several candidates: to the next one when the previous one failed or has been
// silent for a while. Returns the first response; later ones are ignored.

import { setTimeout } from '@samsa/base/timers'

export interface FirstResponseOptions {
  /** How long to wait for one candidate before also asking the next. */
  readonly silenceMs: number
  /** Whether to ask the next candidate after this error. */
  readonly mayCallNext: (error: unknown) => boolean
}

/**
 * Rejects with the last error when all have failed, and at once with an error for which
 * `mayAskNext` is false. The request must be safe to repeat.
 */
export async function firstResponse<T, R>(
  candidates: readonly T[],
  call: (candidate: T) => Promise<R>,
  { silenceMs, mayCallNext }: FirstResponseOptions,
): Promise<R> {
  const left = [...candidates]
  let waiting = 0
  let timer: NodeJS.Timeout | undefined
  try {
    return await new Promise<R>((resolve, reject) => {
      const callNext = () => {
        clearTimeout(timer)
        const candidate = left.shift()
        if (candidate === undefined) return
        waiting++
        if (left.length > 0) timer = setTimeout(callNext, silenceMs)
        call(candidate).then(resolve, (error: unknown) => {
          waiting--
          if (!mayCallNext(error)) reject(error)
          else if (left.length > 0) callNext()
          else if (waiting === 0) reject(error)
        })
      }
      callNext()
    })
  } finally {
    left.length = 0
    clearTimeout(timer)
  }
}

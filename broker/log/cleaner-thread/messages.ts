// Messages between the main thread and the cleaner's thread, as plain data: a job, each cleaned
// group of segments (`swap` asks the main thread to put it in their place), and the result.

import type { KnownKeys } from '../../disk/encryption/master-keys.ts'
import type { CleanedGroup, CleanJob, CleanResult } from '../cleaner/clean-job.ts'

export type ToCleanerThread =
  | {
      readonly type: 'clean'
      readonly job: CleanJob
      readonly seed: number
      readonly encryption: SharedEncryption
    }
  /** The response to `swap`: whether to continue. */
  | { readonly type: 'swapped'; readonly shouldContinue: boolean }
  /** Cancels the current job. */
  | { readonly type: 'abort' }

export type FromCleanerThread =
  | { readonly type: 'swap'; readonly group: CleanedGroup }
  | { readonly type: 'done'; readonly result: CleanResult | null }
  | { readonly type: 'failed'; readonly error: FailedClean }

/** The main thread's current keys: the key file may have changed since. */
export interface SharedEncryption {
  readonly known: KnownKeys | null
  readonly isOn: boolean
}

/** An error as plain data, because classes are lost between threads. */
export interface FailedClean {
  readonly name: string
  readonly message: string
  readonly stack: string | undefined
  /** Code of a system error. */
  readonly code: string | undefined
}

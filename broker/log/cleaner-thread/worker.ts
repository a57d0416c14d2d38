// The cleaner's thread: compacts one log at a time, on the real disk. Keeps nothing in memory
// between jobs.

import { parentPort } from 'node:worker_threads'
import { setTimeout } from '@samsa/base/timers'
import type { Disk } from '../../disk/disk.ts'
import { EncryptedDisk } from '../../disk/encryption/encrypted-disk.ts'
import { MasterKeys } from '../../disk/encryption/master-keys.ts'
import { nodeDisk } from '../../disk/node-disk.ts'
import { systemClock } from '../../runtime/system-time.ts'
import { lowerThreadPriority } from '../../runtime/thread-priority.ts'
import type { CleanHost, CleanJob } from '../cleaner/clean-job.ts'
import { cleanLog } from '../cleaner/clean-log.ts'
import type {
  FailedClean,
  FromCleanerThread,
  SharedEncryption,
  ToCleanerThread,
} from './messages.ts'

function post(message: FromCleanerThread): void {
  parentPort?.postMessage(message)
}

class JobHost implements CleanHost {
  aborted = false
  readonly #seed: number
  #swapped: ((shouldContinue: boolean) => void) | null = null

  constructor(seed: number) {
    this.#seed = seed
  }

  swap(group: Parameters<CleanHost['swap']>[0]): Promise<boolean> {
    return new Promise((resolve) => {
      this.#swapped = resolve
      post({ type: 'swap', group })
    })
  }

  respond(shouldContinue: boolean): void {
    this.#swapped?.(shouldContinue)
    this.#swapped = null
  }

  /**
   * Leaves a pending swap waiting for its response. If this job ended first, the next job would get
   * that answer, and overwrite the files being swapped.
   */
  abort(): void {
    this.aborted = true
  }

  pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      setTimeout(resolve, ms)
    })
  }

  monotonicMs(): number {
    return systemClock.monotonicMs()
  }

  random(): number {
    return this.#seed
  }
}

function diskWith({ known, isOn }: SharedEncryption): Disk {
  // The main thread reads the same file, and reports errors in it.
  const keys = known === null ? null : new MasterKeys(nodeDisk, known, () => undefined)
  return new EncryptedDisk(nodeDisk, { keys, isOn })
}

async function clean(disk: Disk, job: CleanJob, host: JobHost): Promise<void> {
  try {
    post({ type: 'done', result: await cleanLog(disk, job, host) })
  } catch (error) {
    post({ type: 'failed', error: described(error) })
  }
}

function described(error: unknown): FailedClean {
  const known = error instanceof Error ? error : new Error(String(error))
  const { code } = known as { code?: unknown }
  const { name, message, stack } = known
  return { name, message, stack, code: typeof code === 'string' ? code : undefined }
}

lowerThreadPriority()
let host: JobHost | null = null
parentPort?.on('message', (message: ToCleanerThread) => {
  switch (message.type) {
    case 'clean':
      host = new JobHost(message.seed)
      void clean(diskWith(message.encryption), message.job, host)
      return
    case 'swapped':
      return host?.respond(message.shouldContinue)
    case 'abort':
      return host?.abort()
  }
})

// Reads TLS keys again every second while the node runs: file watchers miss some ways of replacing
// files. An unusable change is logged once and ignored. Owns the timer.

import type { SecureContextOptions } from 'node:tls'
import { isDeepStrictEqual } from 'node:util'
import type { Logger } from '@samsa/base/logger'
import type { ClientAuth, TlsConfig } from '../../../config/listener-tls.ts'
import type { Disk } from '../../../disk/disk.ts'
import type { Timers } from '../../../runtime/clock.ts'
import { type KeyFiles, keyMaterialOf, readKeyFiles } from './key-material.ts'

/** Reading a few small files takes some 0.1 ms. */
const checkEveryMs = 1_000

export interface WatchedKeysOptions {
  readonly listener: string
  /** The current configuration. */
  readonly config: () => TlsConfig
  readonly disk: Disk
  readonly timers: Timers
  readonly logger: Logger
}

type Use = (material: SecureContextOptions, clientAuth: ClientAuth) => void

export class WatchedKeys {
  /** The material at the start. */
  readonly material: SecureContextOptions
  readonly #options: WatchedKeysOptions
  #use: Use = () => {}
  #inUse: string
  /** A store is opened only after a change, because its password is slow to check by design. */
  #lastRead: KeyFiles
  /** The last unusable change, so that it is logged once. */
  #refused = ''
  #timer: { cancel(): void } | null = null
  #closed = false

  /** Rejects if a store cannot be read, or lacks its key or certificate. */
  static async open(options: WatchedKeysOptions, first = options.config()): Promise<WatchedKeys> {
    const files = await readKeyFiles(first, options.disk)
    return new WatchedKeys(options, files, await materialOf(files, options))
  }

  private constructor(
    options: WatchedKeysOptions,
    files: KeyFiles,
    material: SecureContextOptions,
  ) {
    this.#options = options
    this.material = material
    this.#lastRead = files
    this.#inUse = fingerprint(material, files.config.clientAuth)
  }

  /** Calls `use` with changed material. If it throws, the previous material stays in use. */
  watch(use: Use): void {
    this.#use = use
    this.#watch()
  }

  #watch(): void {
    if (this.#closed) return
    this.#timer = this.#options.timers.schedule(checkEveryMs, () => {
      void this.#check().then(() => this.#watch())
    })
  }

  async #check(): Promise<void> {
    const { listener, config, disk, logger } = this.#options
    let seen = ''
    try {
      const current = config()
      const files = await readKeyFiles(current, disk)
      if (isDeepStrictEqual(files, this.#lastRead)) return
      this.#lastRead = files
      const material = await materialOf(files, this.#options)
      seen = fingerprint(material, current.clientAuth)
      if (seen === this.#inUse || this.#closed) return
      this.#use(material, current.clientAuth)
      this.#inUse = seen
      this.#refused = ''
      logger.info({ listener }, 'new certificates are in use')
    } catch (error) {
      const problem = `${seen}${(error as Error).message}`
      if (problem === this.#refused) return
      this.#refused = problem
      logger.warn({ listener, error }, 'changed certificates cannot be used; the old ones stay')
    }
  }

  close(): void {
    this.#closed = true
    this.#timer?.cancel()
  }
}

function materialOf(files: KeyFiles, { logger, listener }: WatchedKeysOptions) {
  return keyMaterialOf(files, (warning) => logger.warn({ listener }, warning))
}

/** Identifies a state of the material; kept in memory only. */
function fingerprint(material: SecureContextOptions, clientAuth: ClientAuth): string {
  return JSON.stringify([material, clientAuth])
}

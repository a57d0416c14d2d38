// Reads TLS keys again every second while the node runs: file watchers miss some ways of replacing
// files. An unusable change is logged once and ignored. Owns the timer.

import type { SecureContextOptions } from 'node:tls'
import type { Logger } from '@samsa/proto/logger'
import type { ClientAuth, TlsConfig } from '../../../config/listener-tls.ts'
import type { Disk } from '../../../disk/disk.ts'
import type { Timers } from '../../../runtime/clock.ts'
import { readKeyMaterial } from './key-material.ts'

/** Reading a few small files takes some 0.1 ms. */
const checkEveryMs = 1_000

export interface WatchedKeysOptions {
  readonly listener: string
  /** The current configuration. */
  readonly config: () => TlsConfig
  readonly disk: Disk
  readonly timers: Timers
  readonly events: Logger
}

type Use = (material: SecureContextOptions, clientAuth: ClientAuth) => void

export class WatchedKeys {
  /** The material at the start. */
  readonly material: SecureContextOptions
  readonly #options: WatchedKeysOptions
  #use: Use = () => {}
  #inUse: string
  /** The last unusable change, so that it is logged once. */
  #refused = ''
  #timer: { cancel(): void } | null = null
  #closed = false

  /** Rejects if a file cannot be read, or a PEM source lacks its key or certificate. */
  static async open(options: WatchedKeysOptions, first = options.config()): Promise<WatchedKeys> {
    return new WatchedKeys(options, await readKeyMaterial(first, options.disk), first.clientAuth)
  }

  private constructor(
    options: WatchedKeysOptions,
    material: SecureContextOptions,
    clientAuth: ClientAuth,
  ) {
    this.#options = options
    this.material = material
    this.#inUse = fingerprint(material, clientAuth)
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
    const { listener, config, disk, events } = this.#options
    let seen = ''
    try {
      const current = config()
      const material = await readKeyMaterial(current, disk)
      seen = fingerprint(material, current.clientAuth)
      if (seen === this.#inUse || this.#closed) return
      this.#use(material, current.clientAuth)
      this.#inUse = seen
      this.#refused = ''
      events.info({ listener }, 'new certificates are in use')
    } catch (error) {
      const problem = `${seen}${(error as Error).message}`
      if (problem === this.#refused) return
      this.#refused = problem
      events.warn({ listener, error }, 'changed certificates cannot be used; the old ones stay')
    }
  }

  close(): void {
    this.#closed = true
    this.#timer?.cancel()
  }
}

/** Identifies a state of the material; kept in memory only. */
function fingerprint({ pfx, ...rest }: SecureContextOptions, clientAuth: ClientAuth): string {
  const store = Buffer.isBuffer(pfx) ? pfx.toString('base64') : ''
  return JSON.stringify([store, rest, clientAuth])
}

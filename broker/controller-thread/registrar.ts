// Keeps this controller's registration in the metadata up to date, by sending its addresses to the
// active controller whenever the metadata differs.

import type { Logger } from '@samsa/base/logger'
import type { Controller } from '@samsa/controller/controller'
import type { MetadataImage } from '@samsa/controller/image'
import { methods } from '@samsa/controller/methods'
import type { ControllerRegistration } from '@samsa/controller/requests'
import { errorOf } from '@samsa/controller/service/refusal'
import type { ControllerCaller } from '../peer/controller-caller.ts'
import type { Timers } from '../runtime/clock.ts'

export interface RegistrarOptions {
  readonly controller: Controller
  readonly registration: ControllerRegistration
  /** The active controller; null if unknown. */
  readonly leader: () => ControllerCaller | null
  readonly timers: Timers
  readonly logger: Logger
}

const retryMs = 250
const callTimeoutMs = 2_000

export class Registrar {
  readonly #options: RegistrarOptions
  readonly #unsubscribe: () => void
  #isRegistering = false
  #closed = false
  #retry: { cancel(): void } | null = null

  constructor(options: RegistrarOptions) {
    this.#options = options
    this.#unsubscribe = options.controller.subscribe(() => this.check())
  }

  /** Registers, unless the metadata is correct or a registration is in progress. */
  check(): void {
    const { controller, registration } = this.#options
    const image = controller.image()
    const isTrue = isRegistered(image, registration)
    if (this.#closed || this.#isRegistering || isTrue || image.clusterId === '') return
    this.#isRegistering = true
    this.#call().catch((error: unknown) => {
      this.#options.logger.debug({ error }, 'this controller is not registered yet')
      this.#retry = this.#options.timers.schedule(retryMs, () => this.#again())
    })
  }

  close(): void {
    this.#closed = true
    this.#unsubscribe()
    this.#retry?.cancel()
  }

  #again(): void {
    this.#isRegistering = false
    this.check()
  }

  async #call(): Promise<void> {
    const { controller, registration, leader } = this.#options
    if (controller.image().controllerId === registration.nodeId) {
      await controller.registerController(registration)
    } else {
      const caller = leader()
      if (caller === null) throw new Error('no active controller is known')
      await register(caller, registration)
    }
    // The record is on its way: the next metadata change triggers another check.
    this.#isRegistering = false
  }
}

async function register(
  caller: ControllerCaller,
  registration: ControllerRegistration,
): Promise<void> {
  const method = 'registerController'
  const request = { method, arguments: methods[method].arguments.encode([registration]) }
  const response = await caller.call(request, { timeoutMs: callTimeoutMs })
  if (response.refusal !== null) throw errorOf(response.refusal)
}

function isRegistered(image: MetadataImage, registration: ControllerRegistration): boolean {
  const known = image.controllers.get(registration.nodeId)
  return (
    known?.incarnationId === registration.incarnationId &&
    known.directoryId === registration.directoryId &&
    (known.heapBytes === registration.heapBytes || image.controllerId !== registration.nodeId)
  )
}

// The fuzz target interface: a target generates inputs from a random source and feeds them to the
// product. Each input has its own seed, so it can be reproduced alone.

import type { Random } from '../../simulation/shared/random.ts'

export interface Target {
  readonly name: string
  /** Number of inputs in the short run that is part of `npm test`. */
  readonly shortRuns: number
  /** Cost limits per input; `defaultLimits` applies to those not given. */
  readonly limits?: Partial<Limits>
  open(): Promise<OpenTarget>
}

export interface OpenTarget {
  make(random: Random): Buffer
  /** Throws on any failure other than the product's own typed rejection of the input. */
  run(input: Buffer): void | Promise<void>
  close(): Promise<void>
}

/** Enforced only with SAMSA_TEST_FIGURES=check. */
export interface Limits {
  /** Thread CPU time per input. */
  readonly cpuMsMax: number
  /** Bytes allocated, and process growth, per input. */
  readonly memoryBytesMax: number
}

/** Inputs are at most 1 MiB, so this allows 128 bytes of memory per input byte. */
export const defaultLimits: Limits = { cpuMsMax: 250, memoryBytesMax: 128 * 1024 * 1024 }
export const inputBytesMax = 1024 * 1024

/** An input violated a guarantee of the product. */
export class BrokenPromiseError extends Error {
  override readonly name = 'BrokenPromiseError'
}

type Refusals = readonly (abstract new (...args: never[]) => Error)[]

/** Async version of mayRefuse. */
export async function mayRefuseLater(
  refusals: Refusals,
  read: () => Promise<unknown>,
): Promise<void> {
  try {
    await read()
  } catch (error) {
    mayRefuse(refusals, () => {
      throw error
    })
  }
}

/** Runs `read`, which may reject its input only with one of the `refusals` errors. */
export function mayRefuse(refusals: Refusals, read: () => unknown): void {
  try {
    read()
  } catch (error) {
    if (!refusals.some((refusal) => error instanceof refusal)) throw error
  }
}

// Finds the memory limit of a node's process, and makes V8's heap follow it.

import { getHeapStatistics } from 'node:v8'
import {
  memoryBudgets,
  memoryLimitBytesMin,
  whyTooSmall,
} from '@samsa/broker/config/memory-budgets'
import { constrainedBytes } from '@samsa/broker/node/kernel-limits'
import { sizeBytesOf } from '@samsa/kafka-client/size'
import { CommandError } from '../errors.ts'

export type Environment = Readonly<Record<string, string | undefined>>

export const limitVariable = 'SAMSA_MEMORY_LIMIT'

/**
 * The limit of the container or service, unless the variable has another; null if there is none.
 * Throws if no node can work with it.
 */
export function memoryLimitBytes(
  env: Environment = {},
  kernelBytes = constrainedBytes(),
): number | null {
  const text = env[limitVariable] ?? ''
  const bytes = text === '' ? kernelBytes : sizeBytesOf(text.replace(/i$/, 'iB'))
  if (bytes === undefined) {
    throw new CommandError(`${limitVariable}=${text} is not a size: write 512MiB, or 0 for none`, 2)
  }
  const limitBytes = bytes > 0 && Number.isSafeInteger(bytes) ? bytes : null
  const problem = whyTooSmall(limitBytes)
  if (problem === null) return limitBytes
  const fix = text === '' ? 'the limit of its container or service' : limitVariable
  throw new CommandError(`${problem}; raise ${fix}`, 2)
}

/** The limit for each of the nodes that share one. They also share their code, so less may do. */
export function limitPerNode(limitBytes: number | null, nodes: number): number | null {
  return limitBytes === null ? null : Math.max(memoryLimitBytesMin, Math.floor(limitBytes / nodes))
}

/** V8 reports both generations together; the young one adds less than this to the old one. */
const bothGenerationsFactor = 1.25

/**
 * The flag that fits the heaps of all threads to the limit; null if the user has chosen a size, or
 * V8's own fits. V8 follows a container's limit, too, but never goes below 256 MiB.
 */
export function heapFlag(
  limitBytes: number | null,
  v8: { readonly flags: string; readonly heapBytes: number },
): string | null {
  const { heapBytes } = memoryBudgets(limitBytes)
  if (heapBytes === null || /--max[-_](old[-_]space|heap)[-_]size/.test(v8.flags)) return null
  const fits = v8.heapBytes <= heapBytes * bothGenerationsFactor
  return fits ? null : `--max-old-space-size=${heapBytes / 2 ** 20}`
}

/** The flags that a process like this one needs in addition under that limit. */
export function heapFlags(limitBytes: number | null, env: Environment = {}): readonly string[] {
  const flags = [env['NODE_OPTIONS'], ...process.execArgv].join(' ')
  const flag = heapFlag(limitBytes, { flags, heapBytes: getHeapStatistics().heap_size_limit })
  return flag === null ? [] : [flag]
}

/**
 * The flags of this process, with a heap for `childBytes` unless the user has chosen its size: for
 * a broker of this node, or for this node under a new limit.
 */
export function flagsOfChild(
  ownBytes: number | null,
  childBytes: number | null,
  env: Environment,
): string[] {
  const flagFor = (bytes: number | null, flags = '') =>
    heapFlag(bytes, { flags, heapBytes: Infinity })
  const kept = process.execArgv.filter((flag) => flag !== flagFor(ownBytes))
  const flag = flagFor(childBytes, [env['NODE_OPTIONS'], ...kept].join(' '))
  return flag === null ? kept : [...kept, flag]
}

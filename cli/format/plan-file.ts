// Reads a plan in Kafka's JSON format: {"version":1,"partitions":[{"topic":...,"partition":...,
// "replicas":[...]}]}. A field that would have no effect is refused.

import { visible } from '@samsa/proto/text'
import { CommandError } from '../errors.ts'

export interface DesiredReplicas {
  readonly topic: string
  readonly index: number
  readonly replicas: readonly number[]
}

/** What `--json` prints beside a plan, for its reader. */
const descriptions: readonly string[] = ['moves', 'copiedBytes', 'brokers']

export function parsePlanFile(text: string): DesiredReplicas[] {
  const { partitions, version = 1, ...others } = asObject(parse(text), 'the plan')
  if (!Array.isArray(partitions)) throw new CommandError('the plan has no list of partitions', 2)
  if (version !== 1) throw new CommandError("the plan's version is not 1", 2)
  refuseOthers(others, 'the plan', descriptions)
  const requested = partitions.map((one: unknown, position) => desiredOf(one, position))
  const names = new Set(requested.map(({ topic, index }) => `${topic}-${index}`))
  if (names.size < requested.length) throw new CommandError('the plan has a partition twice', 2)
  return requested
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new CommandError(`the plan is not JSON: ${(error as Error).message}`, 2)
  }
}

function asObject(value: unknown, what: string): Record<string, unknown> {
  if (typeof value === 'object' && value !== null) return value as Record<string, unknown>
  throw new CommandError(`${what} is not an object`, 2)
}

function desiredOf(value: unknown, position: number): DesiredReplicas {
  const what = `partition ${position} of the plan`
  const { topic, partition, replicas, log_dirs: dirs, ...others } = asObject(value, what)
  if (typeof topic !== 'string' || !isId(partition)) {
    throw new CommandError(`${what} needs a topic and the number of a partition`, 2)
  }
  if (!Array.isArray(replicas) || !replicas.every(isId)) {
    throw new CommandError(`${what}: its replicas are not a list of brokers`, 2)
  }
  refuseOthers(others, what)
  if (![dirs ?? []].flat().every((dir) => dir === 'any')) {
    throw new CommandError(
      `${what}: log_dirs must be "any"; 'samsa partition directories' moves replicas between them`,
      2,
    )
  }
  return { topic, index: partition, replicas }
}

function refuseOthers(fields: object, what: string, harmless: readonly string[] = []): void {
  const name = Object.keys(fields).find((one) => !harmless.includes(one))
  if (name === undefined) return
  throw new CommandError(`${what} has the unknown field '${visible(name)}': take it out`, 2)
}

function isId(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0
}

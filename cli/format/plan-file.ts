// Reads a plan in Kafka's JSON format: {"version":1,"partitions":[{"topic":...,"partition":...,
// "replicas":[...]}]}. A field that would have no effect is refused.

import {
  checked,
  closed,
  integers,
  listOf,
  objectOf,
  oneOf,
  orNull,
  type Shape,
  text,
} from '@samsa/base/json-shape'
import { CommandError } from '../errors.ts'

export interface DesiredReplicas {
  readonly topic: string
  readonly index: number
  readonly replicas: readonly number[]
}

const id = { ...integers(0, Number.MAX_SAFE_INTEGER), title: 'a whole number from 0' }
const anyDirectory = oneOf(['any'])
const directories: Shape = {
  anyOf: [orNull(anyDirectory), listOf(anyDirectory)],
  title: `"any"; 'samsa partition directories' moves replicas between them`,
}
const entry = objectOf(
  { topic: text, partition: id, replicas: listOf(id) },
  { log_dirs: directories },
)
/** What `--json` prints beside a plan, for its reader. */
const descriptions = { moves: {}, copiedBytes: {}, brokers: {} }
const version = { ...oneOf([1]), title: '1' }
const plan = closed(objectOf({ partitions: listOf(closed(entry)) }, { version, ...descriptions }))

export function parsePlanFile(input: string): DesiredReplicas[] {
  const refusal = (problem: string) => new CommandError(`the plan is invalid: ${problem}`, 2)
  const requested = checked(plan, parse(input), 'its top level', refusal).partitions.map(
    ({ topic, partition, replicas }) => ({ topic, index: partition, replicas }),
  )
  const names = new Set(requested.map(({ topic, index }) => `${topic}-${index}`))
  if (names.size < requested.length) throw new CommandError('the plan has a partition twice', 2)
  return requested
}

function parse(input: string): unknown {
  try {
    return JSON.parse(input)
  } catch (error) {
    throw new CommandError(`the plan is not JSON: ${(error as Error).message}`, 2)
  }
}

// Turns the resources of RabbitMQ's messaging topology operator into ours. Pure.

import type { Finding, PlainObject } from '@samsa/operator/strimzi/fields'
import { type Choices, Originals } from './originals.ts'
import { convertTopology } from './topology.ts'
import { convertUsers } from './users.ts'

/** Of other objects it reads only Secrets. */
export function convertRabbitMq(
  objects: readonly PlainObject[],
  choices: Choices,
): { resources: PlainObject[]; findings: Finding[] } {
  const originals = new Originals(objects, choices)
  convertTopology(originals)
  convertUsers(originals)
  return { resources: originals.resources, findings: originals.findings() }
}

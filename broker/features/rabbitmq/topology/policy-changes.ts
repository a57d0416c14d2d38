// The records for a change of policies. A time to live must not reach the backlog of a queue, so a
// policy stores since when its own holds. Pure.

import type { RecordOf } from '@samsa/controller/records/record'
import { integerOf } from '@samsa/proto/amqp/field-values'
import type { Catalog } from './catalog.ts'
import { policyOf } from './effective.ts'
import type { Policy, PolicyDeclaration } from './model.ts'
import { commonFields } from './new-records.ts'
import { roleOf, winnersAfter } from './policies.ts'

export interface PolicyChange {
  readonly vhost: string
  readonly name: string
  /** Null deletes the policy. */
  readonly desired: PolicyDeclaration | null
  readonly nowMs: number
}

/** In the order of their writes: first those of other policies, to which queues will fall back. */
export function policyRecords(catalog: Catalog, change: PolicyChange): RecordOf<'policy'>[] {
  const { vhost, name, desired, nowMs } = change
  const recordOf = (policy: PolicyDeclaration, ttlSinceMs: number): RecordOf<'policy'> => {
    const { pattern, applyTo, priority, definition } = policy
    const common = commonFields(vhost, policy.name, definition)
    return { type: 'policy', ...common, pattern, applyTo, priority, ttlSinceMs }
  }
  const before = catalog.policies(vhost)
  const others = before.filter((policy) => policy.name !== name)
  const after = desired === null ? others : [...others, policyOf(recordOf(desired, nowMs))]
  const renewed = newTtls(catalog, change, after)
  const records = others.filter((one) => renewed.has(one.name)).map((one) => recordOf(one, nowMs))
  if (desired === null) return records
  const known = before.find((policy) => policy.name === name)
  const isSame = known !== undefined && ttlOf(known) === ttlOf(desired) && !renewed.has(name)
  return [...records, recordOf(desired, isSame ? known.ttlSinceMs : nowMs)]
}

/** The names of the policies with a time to live that the change gives to further queues. */
function newTtls(catalog: Catalog, { vhost, name }: PolicyChange, after: readonly Policy[]) {
  const names = new Set<string>()
  if (after.every((policy) => ttlOf(policy) === null)) return names
  const winnerOf = winnersAfter(name, after)
  for (const queue of catalog.queues(vhost)) {
    const next = winnerOf(queue)
    if (next && next.name !== queue[roleOf(name)]?.name && ttlOf(next) !== null)
      names.add(next.name)
  }
  return names
}

function ttlOf({ definition }: PolicyDeclaration): number | null {
  return integerOf(definition.get('message-ttl'))
}

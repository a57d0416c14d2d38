// SetLimits: the pause and the limits of a job queue, which are configs of its share group.

import { configOverrides } from '@samsa/controller/image'
import type { Limits } from '@samsa/proto/grpc/gen/jobs'
import { jobGroupOf } from '@samsa/proto/record/jobs'
import { groupValue } from '../../config/group-configs.ts'
import type { Services } from '../../protocols/grpc/services.ts'
import type { Caller } from '../../protocols/shared/rules/caller.ts'
import { changeConfigs } from '../../protocols/shared/rules/changes.ts'
import { BrokerError } from '../../runtime/errors.ts'

const configOf = {
  paused: 'share.paused',
  concurrency: 'share.concurrency.max',
  keyConcurrency: 'share.key.concurrency.max',
  rateMax: 'share.rate.max',
  rateWindowMs: 'share.rate.window.ms',
} as const
const fields = Object.keys(configOf) as (keyof typeof configOf)[]

export function limitsOf({ metadata, config }: Services, groupId: string): Limits {
  const own = configOverrides(metadata(), 'group', groupId)
  const values = fields.map((field) => [field, groupValue(config(), own, configOf[field])])
  return Object.fromEntries(values) as Limits
}

/** Applications give their limits at every start, so only a change needs the right to it. */
export async function setLimits(
  services: Services,
  caller: Caller,
  { name, partitions }: { readonly name: string; readonly partitions: readonly unknown[] },
  wanted: Limits,
): Promise<void> {
  const groupId = jobGroupOf(name)
  const present = limitsOf(services, groupId)
  const changed = fields.filter((field) => (wanted[field] ?? present[field]) !== present[field])
  if (changed.length === 0) return
  caller.require('ALTER_CONFIGS', 'GROUP', groupId)
  if ([wanted.concurrency, wanted.rateMax].some((limit) => limit && limit < partitions.length)) {
    const text = `each of the ${partitions.length} partitions of ${name} gets a part of a limit`
    throw new BrokerError('INVALID_CONFIG', `${text}, so it must be at least ${partitions.length}`)
  }
  const configs = changed.map((field) => {
    return { name: configOf[field], value: wanted[field] ? String(wanted[field]) : null }
  })
  await changeConfigs(services, caller, { type: 'group', name: groupId }, configs)
}

// `samsa quota remove`: removes some or all quotas of an entity.

import { alterQuota, describeQuotas, entityText } from '@samsa/kafka-client/access/quotas'
import { defineClientCommand } from '../command/client-command.ts'
import { write } from '../command/io.ts'
import { entityOptions, namedEntityOf } from '../command/quota-entity.ts'
import { CommandError } from '../errors.ts'
import { printJson } from '../format/print.ts'

export const quotaRemove = defineClientCommand({
  positionals: '[name]...',
  options: entityOptions,
  notes: `Without a quota name, removes all quotas of exactly this entity; quotas of combinations
with others stay.

Example:
  samsa quota remove --client-id batch producer_byte_rate`,
  async run({ options, positionals, cluster, io, json }) {
    const entity = namedEntityOf(options)
    const [found] = await describeQuotas(cluster, entity, { strict: true })
    const present = Object.keys(found?.values ?? {})
    const missing = positionals.find((name) => !present.includes(name))
    if (present.length === 0 || missing !== undefined) {
      throw new CommandError(
        `${entityText(entity)} has no quota${missing === undefined ? '' : ` ${missing}`}` +
          "; 'samsa quota list' shows the existing quotas",
      )
    }
    const removed = positionals.length === 0 ? present : positionals
    await alterQuota(cluster, entity, Object.fromEntries(removed.map((name) => [name, null])))
    if (json) return await printJson(io, { entity, removed })
    await write(io.stdout, `quotas of ${entityText(entity)} removed: ${removed.join(', ')}\n`)
  },
})

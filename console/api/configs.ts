// Routes for configs of topics, brokers and groups: read them with their documentation, have the
// cluster validate a change, and apply it. Times and sizes take units.

import { listOf, objectOf, orNull, text } from '@samsa/base/json-shape'
import { plainChanges } from '@samsa/kafka-client/topics/config-units'
import {
  type ConfigChange,
  type ConfigResource,
  changeConfigs,
  describeConfigs,
} from '@samsa/kafka-client/topics/configs'
import { retentionWarnings } from '@samsa/kafka-client/topics/retention-warnings'
import { HttpError } from '../http/errors.ts'
import { fieldsOf } from '../http/fields.ts'
import { type Call, change, get, query, type Route } from '../http/routes.ts'
import type { CheckedConfigs, ConfigRow } from '../model.ts'

/** Without the values: those of brokers may be passwords. */
const audited = { action: 'change-configs', fields: ['changes.name'] }

export const configRoutes: readonly Route[] = [
  get('/api/configs/:type/:name', async (call): Promise<readonly ConfigRow[]> => {
    return await describeConfigs(call.cluster, resourceOf(call), null, true)
  }),
  query('/api/configs/:type/:name/check', async (call): Promise<CheckedConfigs> => {
    const [resource, configChanges] = [resourceOf(call), changesIn(call)]
    const changes = plainChanges(configChanges)
    await changeConfigs(call.cluster, resource, changes, true)
    const warnings = await retentionWarnings(call.cluster, resource, configChanges, Date.now())
    // Only what a unit has changed: the other values may be passwords.
    const converted = changes.filter(({ value }, at) => value !== configChanges[at]?.value)
    return { converted, warnings }
  }),
  change('/api/configs/:type/:name', audited, async (call) => {
    await changeConfigs(call.cluster, resourceOf(call), plainChanges(changesIn(call)))
  }),
]

const types = ['topic', 'broker', 'group'] as const

function resourceOf({ names }: Call): ConfigResource {
  const type = types.find((one) => one === names.type)
  if (type === undefined) throw new HttpError(404, `configs are of ${types.join(', ')}`)
  return { type, name: names.name ?? '' }
}

/** A null value resets the config to its default. */
function changesIn({ fields }: Call): ConfigChange[] {
  const item = objectOf({ name: text }, { value: orNull(text) })
  const { changes } = fieldsOf(fields, { changes: listOf(item, 0, 100) })
  return changes.map(({ name, value = null }) => ({ name, value }))
}

// Routes for MQTT: sessions, retained messages and rules.

import { text } from '@samsa/base/json-shape'
import {
  endSession,
  lastRule,
  listExchangeRules,
  listRules,
  mqttPage,
} from '@samsa/kafka-client/mqtt'
import { HttpError } from '../http/errors.ts'
import { fieldsOf } from '../http/fields.ts'
import { type Call, change, get, type Route } from '../http/routes.ts'

export const mqttRoutes: readonly Route[] = [
  get('/api/mqtt/sessions', (call) => page(call, 'sessions', '')),
  get('/api/mqtt/retained', (call) => page(call, 'retained', '#')),
  get('/api/mqtt/rules', async ({ cluster }) => [...(await listRules(cluster)), lastRule]),
  get('/api/mqtt/exchanges', ({ cluster }) => listExchangeRules(cluster)),
  change('/api/mqtt/sessions/end', { action: 'end-mqtt-session', fields: ['name'] }, (call) =>
    endSession(call.cluster, fieldsOf(call.fields, { name: text }).name),
  ),
  change('/api/mqtt/retained/delete', { action: 'delete-retained', fields: ['name'] }, remove),
]

function page({ cluster, query }: Call, action: 'sessions' | 'retained', all: string) {
  return mqttPage(cluster, action, query.get('find') || all, query.get('after') ?? '')
}

async function remove({ cluster, fields }: Call): Promise<void> {
  const { name } = fieldsOf(fields, { name: text })
  if (/[+#]/.test(name)) throw new HttpError(400, 'give one name, without wildcards')
  await mqttPage(cluster, 'delete-retained', name)
}

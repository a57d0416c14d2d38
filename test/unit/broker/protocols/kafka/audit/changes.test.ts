// Audit log entries for config and user changes contain names but no secrets.

import { catalog } from '@samsa/broker/features/table'
import { changes } from '@samsa/broker/protocols/kafka/audit/changes'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { expect, it } from 'vitest'

const broker = { resourceType: 4, resourceName: '1' }
const done = { errorCode: errorCodes.NONE, errorMessage: null }

it('logs config values, but hides those of passwords and unknown configs', () => {
  const set = (name: string, value: string) => ({ name, value, configOperation: 0 })
  const configs = [
    set('log.retention.ms', '5'),
    set('listener.name.external.ssl.key.password', 'canary'),
    set('some.plugin.token', 'canary'),
    { name: 'ssl.key.password', value: null, configOperation: 1 },
  ]
  const request = { resources: [{ ...broker, configs }], validateOnly: false }
  const built = changes.incrementalAlterConfigs?.(
    request,
    { responses: [{ ...broker, ...done }] },
    catalog,
  )
  const change =
    'log.retention.ms=5 listener.name.external.ssl.key.password=(hidden) ' +
    'some.plugin.token=(hidden) ssl.key.password deleted'
  expect(built).toEqual([{ resource: 'BROKER:1', change, errorCode: errorCodes.NONE }])
})

it('logs the user whose SCRAM credentials were set, but not the credentials', () => {
  const canary = Buffer.from('canary')
  const secrets = { iterations: 4096, salt: canary, saltedPassword: canary }
  const request = { deletions: [], upsertions: [{ name: 'alice', mechanism: 1, ...secrets }] }
  const built = changes.alterUserScramCredentials?.(
    request,
    {
      results: [{ user: 'alice', ...done }],
    },
    catalog,
  )
  const change = 'credentials set'
  expect(built).toEqual([{ resource: 'USER:alice', change, errorCode: errorCodes.NONE }])
})

it('logs nothing for a validate-only request', () => {
  const request = { resources: [{ ...broker, configs: [] }], validateOnly: true }
  expect(changes.alterConfigs?.(request, { responses: [{ ...broker, ...done }] }, catalog)).toEqual(
    [],
  )
})

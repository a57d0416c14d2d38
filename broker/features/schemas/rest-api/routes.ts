// The routes of Confluent's API, each as a request to the registry.

import { schemaTypes } from '@samsa/proto/schema/schema'
import type { OperationName, RequestOf, ResponseOf } from '../types.ts'
import { configBody, modeBody, schemaBody } from './bodies.ts'
import type { Parameters } from './parameters.ts'
import { checkRules } from './rules.ts'

export interface Call extends Parameters {
  readonly clusterId: string
  readonly body: <T>(read: (json: unknown) => T) => T
  /** The request consists of the parameters and `fields`. */
  readonly call: <Name extends OperationName>(
    name: Name,
    fields?: Partial<RequestOf<Name>>,
  ) => Promise<ResponseOf<Name>>
}

/** Returns JSON, the bytes of the body, or null for none. */
type Handler = (call: Call) => unknown

function handlerOf(name: OperationName): Handler {
  return ({ call }) => call(name)
}

function textOf(name: 'getById' | 'getVersion'): Handler {
  return async ({ call }) => Buffer.from((await call(name)).schema)
}

/** A last part with `?` may be left out. */
const table: Readonly<Record<string, Handler>> = {
  'GET ': () => ({}),
  'POST ': () => ({}),
  'GET /v1/metadata/id': ({ clusterId }) => {
    const clusters = { 'kafka-cluster': clusterId, 'schema-registry-cluster': 'schema-registry' }
    return { scope: { path: [], clusters } }
  },
  'GET /contexts': handlerOf('listContexts'),
  'DELETE /contexts/:context': handlerOf('deleteContext'),

  'GET /schemas': handlerOf('listSchemas'),
  'GET /schemas/types': () => schemaTypes,
  'GET /schemas/ids/:id': handlerOf('getById'),
  'GET /schemas/ids/:id/schema': textOf('getById'),
  'GET /schemas/ids/:id/subjects': handlerOf('subjectsOfId'),
  'GET /schemas/ids/:id/versions': handlerOf('versionsOfId'),
  'GET /schemas/guids/:guid': handlerOf('getByGuid'),
  'GET /schemas/guids/:guid/ids': handlerOf('idsOfGuid'),

  'GET /subjects': handlerOf('listSubjects'),
  'POST /subjects/:subject': ({ call, body }) => call('lookUp', { schema: body(schemaBody) }),
  'DELETE /subjects/:subject': handlerOf('deleteSubject'),
  'GET /subjects/:subject/metadata': handlerOf('getByMetadata'),
  'GET /subjects/:subject/versions': handlerOf('listVersions'),
  'POST /subjects/:subject/versions': ({ call, body }) => {
    const schema = body(schemaBody)
    checkRules(schema.ruleSet)
    return call('register', { schema })
  },
  'GET /subjects/:subject/versions/:version': handlerOf('getVersion'),
  'DELETE /subjects/:subject/versions/:version': handlerOf('deleteVersion'),
  'GET /subjects/:subject/versions/:version/schema': textOf('getVersion'),
  'GET /subjects/:subject/versions/:version/referencedby': handlerOf('referencedBy'),
  'POST /compatibility/subjects/:subject/versions/:version?': async ({ call, body, verbose }) => {
    const verdict = await call('check', { schema: body(schemaBody) })
    return verbose ? verdict : { is_compatible: verdict.is_compatible }
  },

  'GET /config/:subject?': handlerOf('getConfig'),
  'PUT /config/:subject?': async ({ call, body }) => {
    const config = body(configBody)
    for (const rules of [config.defaultRuleSet, config.overrideRuleSet]) checkRules(rules)
    const { compatibilityLevel, ...rest } = await call('setConfig', { config })
    return { compatibility: compatibilityLevel, ...rest }
  },
  'DELETE /config/:subject?': handlerOf('deleteConfig'),
  'GET /mode/:subject?': handlerOf('getMode'),
  'PUT /mode/:subject?': ({ call, body }) => call('setMode', { mode: body(modeBody) }),
  'DELETE /mode/:subject?': handlerOf('deleteMode'),
}

/** Each is also served below /contexts/NAME, which clients take as the registry's address. */
export const routes = Object.entries(table).flatMap(([route, handle]) => {
  const [method, path = ''] = route.split(' ')
  return [...new Set([path.replace('?', ''), path.replace(/\/:\w+\?/, '')])]
    .flatMap((one) => [one, `/contexts/:context${one}`])
    .map((one) => ({ method, pattern: one.split('/'), handle }))
})

// The routes of Confluent's API, each as a request to the registry.

import { schemaTypes } from '@samsa/proto/schema/schema'
import type { AnswerOf, OperationName, RequestOf } from '../types.ts'
import { configBody, modeBody, schemaBody } from './bodies.ts'
import type { Parameters } from './parameters.ts'
import { checkRules } from './rules.ts'

export interface Call extends Parameters {
  readonly clusterId: string
  readonly body: <T>(read: (json: unknown, path: string) => T) => T
  /** The request consists of the parameters and `fields`. */
  readonly ask: <Name extends OperationName>(
    name: Name,
    fields?: Partial<RequestOf<Name>>,
  ) => Promise<AnswerOf<Name>>
}

/** Returns JSON, the bytes of the body, or null for none. */
type Handler = (call: Call) => unknown

function asking(name: OperationName): Handler {
  return ({ ask }) => ask(name)
}

function textOf(name: 'getById' | 'getVersion'): Handler {
  return async ({ ask }) => Buffer.from((await ask(name)).schema)
}

/** A last part with `?` may be left out. */
const table: Readonly<Record<string, Handler>> = {
  'GET ': () => ({}),
  'POST ': () => ({}),
  'GET /v1/metadata/id': ({ clusterId }) => {
    const clusters = { 'kafka-cluster': clusterId, 'schema-registry-cluster': 'schema-registry' }
    return { scope: { path: [], clusters } }
  },
  'GET /contexts': asking('listContexts'),
  'DELETE /contexts/:context': asking('deleteContext'),

  'GET /schemas': asking('listSchemas'),
  'GET /schemas/types': () => schemaTypes,
  'GET /schemas/ids/:id': asking('getById'),
  'GET /schemas/ids/:id/schema': textOf('getById'),
  'GET /schemas/ids/:id/subjects': asking('subjectsOfId'),
  'GET /schemas/ids/:id/versions': asking('versionsOfId'),
  'GET /schemas/guids/:guid': asking('getByGuid'),
  'GET /schemas/guids/:guid/ids': asking('idsOfGuid'),

  'GET /subjects': asking('listSubjects'),
  'POST /subjects/:subject': ({ ask, body }) => ask('lookUp', { schema: body(schemaBody) }),
  'DELETE /subjects/:subject': asking('deleteSubject'),
  'GET /subjects/:subject/metadata': asking('getByMetadata'),
  'GET /subjects/:subject/versions': asking('listVersions'),
  'POST /subjects/:subject/versions': ({ ask, body }) => {
    const schema = body(schemaBody)
    checkRules(schema.ruleSet)
    return ask('register', { schema })
  },
  'GET /subjects/:subject/versions/:version': asking('getVersion'),
  'DELETE /subjects/:subject/versions/:version': asking('deleteVersion'),
  'GET /subjects/:subject/versions/:version/schema': textOf('getVersion'),
  'GET /subjects/:subject/versions/:version/referencedby': asking('referencedBy'),
  'POST /compatibility/subjects/:subject/versions/:version?': async ({ ask, body, verbose }) => {
    const verdict = await ask('check', { schema: body(schemaBody) })
    return verbose ? verdict : { is_compatible: verdict.is_compatible }
  },

  'GET /config/:subject?': asking('getConfig'),
  'PUT /config/:subject?': async ({ ask, body }) => {
    const config = body(configBody)
    for (const rules of [config.defaultRuleSet, config.overrideRuleSet]) checkRules(rules)
    const { compatibilityLevel, ...rest } = await ask('setConfig', { config })
    return { compatibility: compatibilityLevel, ...rest }
  },
  'DELETE /config/:subject?': asking('deleteConfig'),
  'GET /mode/:subject?': asking('getMode'),
  'PUT /mode/:subject?': ({ ask, body }) => ask('setMode', { mode: body(modeBody).mode ?? '' }),
  'DELETE /mode/:subject?': asking('deleteMode'),
}

/** Each is also served below /contexts/NAME, which clients take as the registry's address. */
export const routes = Object.entries(table).flatMap(([route, handle]) => {
  const [method, path = ''] = route.split(' ')
  return [...new Set([path.replace('?', ''), path.replace(/\/:\w+\?/, '')])]
    .flatMap((one) => [one, `/contexts/:context${one}`])
    .map((one) => ({ method, pattern: one.split('/'), handle }))
})

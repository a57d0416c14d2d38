// The registry's rows of the table of calls between brokers (see peer/calls.ts).
// A node loads this file for any call, so it imports only types of the feature.

import {
  array,
  boolean,
  either,
  nullable,
  number,
  object,
  objectOf,
  oneOf,
  opaque,
  optional,
  type Shape,
  service,
  string,
  tuple,
} from '../../peer/gateway/shapes.ts'
import type { Refusal } from './errors.ts'
import type { OperationName, RegistryCaller, RequestOf } from './types.ts'

type AnyRequest = RequestOf<OperationName>
type KeysOf<T> = T extends unknown ? keyof T : never
type ValueOf<T, Key> = T extends unknown ? T[Key & keyof T] : never

const [text, flag] = [optional(string), optional(boolean)]

/** A parameter means the same in all operations. The bodies are Confluent's JSON. */
const parameters = objectOf<{ readonly [Key in KeysOf<AnyRequest>]?: ValueOf<AnyRequest, Key> }>({
  subject: text,
  subjectPrefix: text,
  contextPrefix: text,
  version: optional(number),
  id: optional(number),
  guid: text,
  format: text,
  referenceFormat: text,
  offset: optional(number),
  limit: optional(number),
  pairs: optional(array(tuple(string, string))),
  mode: text,
  defaultToGlobal: flag,
  deleted: flag,
  deletedAsNegative: flag,
  deletedOnly: flag,
  fetchMaxId: flag,
  force: flag,
  latestOnly: flag,
  normalize: flag,
  permanent: flag,
  schema: optional(opaque()),
  config: optional(opaque()),
})

const operation: Shape<OperationName> = oneOf(
  'register',
  'lookUp',
  'check',
  'getById',
  'getByGuid',
  'getVersion',
  'getByMetadata',
  'listContexts',
  'listSubjects',
  'listSchemas',
  'listVersions',
  'subjectsOfId',
  'versionsOfId',
  'idsOfGuid',
  'referencedBy',
  'deleteVersion',
  'deleteSubject',
  'deleteContext',
  'getConfig',
  'setConfig',
  'deleteConfig',
  'getMode',
  'setMode',
  'deleteMode',
  'resolve',
)

const refusal: Shape<Refusal> = oneOf(
  'denied',
  'subjectNotFound',
  'versionNotFound',
  'schemaNotFound',
  'subjectSoftDeleted',
  'subjectNotSoftDeleted',
  'versionSoftDeleted',
  'versionNotSoftDeleted',
  'configNotFound',
  'modeNotFound',
  'incompatible',
  'invalidSchema',
  'invalidVersion',
  'invalidLevel',
  'invalidMode',
  'notPermitted',
  'referenced',
  'invalidSubject',
  'tooLarge',
  'invalidRuleSet',
  'contextNotEmpty',
  'store',
  'timeout',
  'forwarding',
  'noLeader',
  'off',
)

export const calls = {
  /** A request to the leader of `_schemas`. */
  registry: service('schemas', {
    request: object({
      caller: nullable(
        objectOf<RegistryCaller>({ principal: string, host: string, listener: string }),
      ),
      name: operation,
      request: parameters,
    }),
    response: either(
      object({ answer: opaque<unknown>(), isChange: boolean }),
      object({ refusal, message: string }),
    ),
  }),
  /** What a broker knows of `_schemas`. */
  survey: service('schemas-survey', {
    request: object({ withGroups: boolean }),
    response: object({
      topicId: text,
      leaderEpoch: number,
      /** A group in which other registries elect their writer. */
      rival: text,
      /** The partitions of groups in which it has looked for one. */
      searched: optional(array(number)),
    }),
  }),
}

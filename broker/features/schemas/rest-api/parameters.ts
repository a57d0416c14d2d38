// Reads the path and the query of a request into the fields of the registry's requests. A parameter
// means the same on all routes. Unknown ones are allowed: clients send some to any registry. Pure.

import { fits, flag, loosened } from '@samsa/base/json-shape'
import { HttpError } from '../../../network/http-api.ts'
import { refuse } from '../errors.ts'
import { int32, read } from './bodies.ts'

export type Parameters = ReturnType<typeof parametersOf>

/** `names` are the variable parts of the path. */
export function parametersOf(names: ReadonlyMap<string, string>, query: URLSearchParams) {
  const text = (name: string) => names.get(name) ?? (query.get(name) || undefined)
  const isSet = (name: string) =>
    text(name) === undefined ? undefined : read(flag, text(name), name)
  const context = names.get('context')
  const version = names.get('version')
  const id = names.get('id')
  return {
    subject: inContext(context, text('subject')),
    subjectPrefix: inContext(context, query.get('subjectPrefix') ?? undefined),
    contextPrefix: text('contextPrefix'),
    version: version === undefined ? undefined : versionOf(version),
    id: id === undefined ? undefined : (int32Of(id) ?? refuse('schemaNotFound', `No schema ${id}`)),
    guid: names.get('guid'),
    format: text('format'),
    referenceFormat: text('referenceFormat'),
    offset: Math.max(read(int32, text('offset') ?? 0, 'offset'), 0),
    limit: read(int32, text('limit') ?? -1, 'limit'),
    pairs: pairsOf(query.getAll('key'), query.getAll('value')),
    defaultToGlobal: isSet('defaultToGlobal'),
    deleted: isSet('deleted'),
    deletedAsNegative: isSet('deletedAsNegative'),
    // Python's client has the second name.
    deletedOnly: isSet('deletedOnly') ?? isSet('deleted_only'),
    fetchMaxId: isSet('fetchMaxId'),
    force: isSet('force'),
    latestOnly: isSet('latestOnly'),
    normalize: isSet('normalize'),
    permanent: isSet('permanent'),
    verbose: isSet('verbose'),
  }
}

function inContext(context: string | undefined, subject: string | undefined): string | undefined {
  if (context === undefined || /^:[.*]/.test(subject ?? '')) return subject
  return `:.${context.replace(/^:?\.?|:$/g, '')}:${subject ?? ''}`
}

function int32Of(text: string): number | undefined {
  const number = loosened(int32, text)
  return fits(int32, number) ? number : undefined
}

function versionOf(text: string): number {
  const version = text.toLowerCase() === 'latest' ? -1 : (int32Of(text) ?? 0)
  if (version > 0 || version === -1) return version
  return refuse('invalidVersion', `'${text}' is no version: give 1 to 2147483647, or "latest"`)
}

function pairsOf(keys: readonly string[], values: readonly string[]) {
  if (keys.length !== values.length) throw new HttpError(400, 'each key needs one value')
  return keys.map((key, at) => [key, values[at] ?? ''] as const)
}

// Checks and registers schemas, and sets levels of compatibility.

import { ClientError } from '../client-error.ts'
import { ifAbsent, path, type SchemaRegistry, scoped } from './registry.ts'
import { type Definition, scopeName, type Version } from './version.ts'

export const compatibilityLevels = [
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
  'NONE',
] as const

export type CompatibilityLevel = (typeof compatibilityLevels)[number]

export interface Verdict {
  readonly isCompatible: boolean
  /** What breaks. */
  readonly messages: readonly string[]
}

/** Changes nothing. Throws if the schema is not valid. */
export async function checkSchema(
  registry: SchemaRegistry,
  subject: string,
  definition: Definition,
): Promise<Verdict> {
  const url = path`/compatibility/subjects/${subject}/versions?verbose=true`
  type Response = { readonly is_compatible?: unknown; readonly messages?: unknown }
  const response = await registry.call<Response>('POST', url, 'the schema', definition)
  const messages = Array.isArray(response.messages) ? response.messages.map(String) : []
  return { isCompatible: response.is_compatible === true, messages }
}

/** The subject's version with this schema; null if it has none. */
export function findSchema(
  registry: SchemaRegistry,
  subject: string,
  definition: Definition,
): Promise<Version | null> {
  const url = path`/subjects/${subject}`
  return registry.call<Version>('POST', url, 'the schema', definition).catch(ifAbsent(null))
}

/** A schema that the subject has already keeps its version. */
export async function registerSchema(
  registry: SchemaRegistry,
  subject: string,
  definition: Definition,
): Promise<void> {
  await registry.call('POST', path`/subjects/${subject}/versions`, 'the schema', definition)
}

/** `scope`: a subject, or '' for the default. `level`: null to inherit it again. */
export async function setCompatibility(
  registry: SchemaRegistry,
  scope: string,
  level: CompatibilityLevel | null,
): Promise<void> {
  const [url, what] = [scoped('config', scope), `the config of ${scopeName(scope)}`]
  if (level !== null) return void (await registry.call('PUT', url, what, { compatibility: level }))
  // The API can only delete a config as a whole.
  const { compatibilityLevel, ...rest } = await registry.config(scope, { inherited: false })
  const others = Object.keys(rest)
  if (others.length > 0) {
    throw new ClientError(`${what} would lose ${others.join(', ')}, too: choose a level instead`)
  }
  if (compatibilityLevel !== undefined) await registry.call('DELETE', url, what)
}

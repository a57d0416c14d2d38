// Compares the contents of two registries: what an import has to write, and what forbids it. Pure.

import { isDeepStrictEqual } from 'node:util'
import { parseSchema } from '@samsa/proto/schema/parse'
import { hasLostIndexes } from '@samsa/proto/schema/schema'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import { prefixOf } from '@samsa/proto/schema/subjects'
import type { Config } from './registry.ts'
import { nameOf, referencesOf, resolved, typeOf, type Version } from './version.ts'

export type Stored = Version & { readonly deleted: boolean }

export interface Contents {
  /** By `nameOf`. */
  readonly versions: ReadonlyMap<string, Stored>
  /** By subject or context. */
  readonly configs: ReadonlyMap<string, Config>
}

export interface ImportPlan {
  readonly contexts: ReadonlySet<string>
  /** Each after those that it refers to. Also those whose copy has lost indexes of messages. */
  readonly added: readonly Stored[]
  /** To be soft-deleted, each before those that it refers to. */
  readonly deleted: readonly Stored[]
  readonly configs: readonly { scope: string; name: string; value: unknown }[]
  readonly conflicts: readonly string[]
}

const idOf = ({ subject, id }: Version) => prefixOf(subject) + id

export async function planImport(source: Contents, target: Contents): Promise<ImportPlan> {
  const ordered = inOrder(source)
  const owners = new Map(
    [...target.versions.values()].map((one) => [idOf(one), { one, of: target }]),
  )
  const damaged = new Set<Stored>()
  const check = async (one: Stored) => {
    const copy = target.versions.get(nameOf(one))
    const { id } = copy ?? one
    if (id !== one.id) throw new SchemaError(`it has id ${one.id} there, but ${id} here`)
    const meaning = await meaningOf(one, source)
    const owner = owners.get(idOf(one))
    if (owner === undefined) owners.set(idOf(one), { one, of: source })
    else if (!isDeepStrictEqual(meaning, await meaningOf(owner.one, owner.of))) {
      const where = owner.of === target ? 'here' : 'there'
      throw new SchemaError(`id ${id} is another schema ${where}, in ${nameOf(owner.one)}`)
    }
    if (copy?.schemaType !== 'PROTOBUF') return
    const [here, there] = [await parsed(copy, target), await parsed(one, source)]
    if (hasLostIndexes(here.indexes?.(), there.indexes?.())) damaged.add(one)
  }
  const conflicts: string[] = []
  for (const one of ordered) {
    await check(one).catch((error: unknown) => {
      if (!(error instanceof SchemaError)) throw error
      conflicts.push(`${nameOf(one)}: ${error.message}`)
    })
  }
  const present = (one: Version) => target.versions.get(nameOf(one))
  return {
    contexts: new Set([...source.configs.keys()].map(prefixOf)),
    added: ordered.filter((one) => present(one) === undefined || damaged.has(one)),
    deleted: ordered.filter((one) => one.deleted && !present(one)?.deleted).toReversed(),
    configs: [...source.configs].flatMap(([scope, config]) =>
      Object.entries(config).flatMap(([name, value]) => {
        const isSame = isDeepStrictEqual(value, target.configs.get(scope)?.[name] ?? null)
        return isSame || value === null ? [] : { scope, name, value }
      }),
    ),
    conflicts,
  }
}

function inOrder({ versions }: Contents): Stored[] {
  const ordered: Stored[] = []
  const seen = new Set<Stored>()
  const visit = (one: Stored | undefined) => {
    if (one === undefined || seen.has(one)) return
    seen.add(one)
    for (const reference of referencesOf(one)) visit(versions.get(nameOf(reference)))
    ordered.push(one)
  }
  for (const one of versions.values()) visit(one)
  return ordered
}

async function parsed(one: Version, { versions }: Contents) {
  const schema = await resolved(one, (reference) => {
    const found = versions.get(nameOf(reference))
    if (found !== undefined) return found
    throw new SchemaError(`it refers to ${nameOf(reference)}, which is missing`)
  })
  return parseSchema(schema)
}

/** Not the text, as registries print the same schema in different ways. */
async function meaningOf(one: Version, contents: Contents): Promise<unknown> {
  const schema = await parsed(one, contents)
  const text = schema.meaning?.() ?? schema.normalize()
  const meaning = [typeOf(one), text, referencesOf(one), one.metadata, one.ruleSet]
  // Some write empty parts, and others leave them out.
  return JSON.parse(JSON.stringify(meaning), (_, value) =>
    typeof value === 'object' && Object.keys(value ?? {}).length === 0 ? undefined : value,
  )
}

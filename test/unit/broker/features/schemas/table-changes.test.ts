// The registry refuses the changes of a schema that its topic's table cannot follow.

import type { NewSchema } from '@samsa/broker/features/schemas/types'
import { expect, it, vi } from 'vitest'
import { foreignVersion, RegistryDriver } from '../../../../support/registry-driver.ts'

const subject = 'orders-value'
const record = (fields: object[], name = 'shop.order') => ({ type: 'record', name, fields })
const avro = (...fields: object[]) => ({ schema: JSON.stringify(record(fields)) })
const field = (type: unknown, name = 'a', ...aliases: string[]) => ({ name, type, aliases })
const withA = (type: unknown) => avro(field(type))
const decimal = (precision: number, scale: number) =>
  withA({ type: 'bytes', logicalType: 'decimal', precision, scale })
const listOf = (type: string) => withA({ type: 'array', items: record([field(type, 'b')], 'In') })
const proto = (fields: string) => ({
  schemaType: 'PROTOBUF',
  schema: `syntax = "proto3"; message M { ${fields} } message Other { bool a = 1; }`,
})
const json = (a: object) => ({
  schemaType: 'JSON',
  schema: JSON.stringify({ type: 'object', properties: { a } }),
})

/** The versions are from before the topic had a table. */
async function registryWith(versions: readonly NewSchema[], name = subject) {
  const registry = new RegistryDriver()
  await registry.call('setConfig', { subject: name, config: { compatibilityLevel: 'NONE' } })
  for (const one of versions) await registry.register(name, one)
  registry.tables.add('orders')
  return registry
}

it('names the field, both types, the table and the fix', async () => {
  const registry = await registryWith([withA('int')])
  const message =
    'a: int cannot become double: add a field with a new name instead ' +
    "(the table of topic 'orders' cannot follow this from version 1)"
  await expect(registry.register(subject, withA('double'))).rejects.toMatchObject({
    code: 40901,
    message: expect.stringContaining(message),
  })
  for (const version of [undefined, -1]) {
    const request = { subject, schema: withA('double'), ...(version && { version }) }
    expect(await registry.call('check', request)).toEqual({
      is_compatible: false,
      messages: [message],
    })
  }
})

it.each([
  ['a[].b: string cannot become binary', [listOf('string')], listOf('bytes')],
  ['a: int cannot become struct', [withA('int')], withA(['int', 'string'])],
  ['a: decimal(5,2) cannot become decimal(6,3)', [decimal(5, 2)], decimal(6, 3)],
  ['b: int cannot become string', [withA('int')], avro(field('string', 'b', 'a'))],
  ['from version 1', [withA('int'), avro(field('int', 'b'))], withA('string')],
  ['from version 2', [withA('int'), withA('string')], withA('long')],
  [
    'b: int cannot become string: add a field with a new number',
    [proto('int32 a = 1;')],
    proto('string b = 1;'),
  ],
  ['a: int cannot become list', [proto('int32 a = 1;')], proto('repeated int32 a = 1;')],
  [
    'map with int keys cannot become map with long keys',
    [proto('map<int32, bool> a = 1;')],
    proto('map<int64, bool> a = 1;'),
  ],
  ['a: long cannot become double', [json({ type: 'integer' })], json({ type: 'number' })],
  ['a: int cannot become string', [withA('int')], proto('string a = 1;')],
])('refuses: %s', async (message, versions, schema) => {
  const registry = await registryWith(versions)
  await expect(registry.register(subject, schema)).rejects.toThrow(message)
})

it.each([
  ['a wider type', [withA('int')], withA(['null', 'long'])],
  ['a narrower type', [decimal(9, 2)], decimal(5, 2)],
  ['other fields', [withA('int')], avro(field('string', 'b'))],
  ['an alias of a field that stays', [withA('int')], avro(field('int'), field('string', 'b', 'a'))],
  ['the latest of conflicting types', [withA('string'), withA('int')], withA('long')],
  ['a version that it has', [withA('string'), withA('int')], withA('string')],
  ['a name with a new number', [proto('int32 a = 1;')], proto('string a = 2;')],
  ['another format', [withA('long')], json({ type: 'integer' })],
])('takes %s', async (_, versions, schema) => {
  const registry = await registryWith(versions)
  expect(await registry.call('check', { subject, schema })).toMatchObject({ is_compatible: true })
  expect(await registry.register(subject, schema)).toMatchObject({ subject })
})

it('refuses too many columns, also in a first version', async () => {
  const wide = avro(...Array.from({ length: 1001 }, (_, at) => field('int', `f${at}`)))
  await expect((await registryWith([])).register(subject, wide)).rejects.toMatchObject({
    refusal: 'incompatible',
    message: expect.stringMatching(/more than 1000 columns.*topic 'orders'/),
  })
})

it('ignores versions that are deleted or cannot be read, and imports', async () => {
  const registry = new RegistryDriver([
    foreignVersion(subject, 1, { ...withA('string'), id: 1, deleted: true }),
    foreignVersion(subject, 2, { schema: '{', id: 2 }),
  ])
  registry.tables.add('orders')
  await registry.call('setConfig', { config: { compatibilityLevel: 'NONE' } })
  expect(await registry.register(subject, withA('int'))).toMatchObject({ version: 3 })
  await registry.call('setMode', { subject, mode: 'IMPORT', force: true })
  expect(await registry.register(subject, { ...withA('bytes'), id: 9 })).toMatchObject({ id: 9 })
})

it.each(['orders-shop.Order', 'orders-shop.order'])('also guards %s', async (name) => {
  const registry = await registryWith([withA('int')], name)
  await expect(registry.register(name, withA('string'))).rejects.toThrow("topic 'orders'")
})

it.each(['orders-key', 'orders-types.proto', 'orders-eu-value', 'orders', ':.other:orders-value'])(
  'compares no columns for %s',
  async (name) => {
    const registry = await registryWith([withA('int')], name)
    const columns = vi.spyOn(registry.threads, 'columns')
    expect(await registry.register(name, withA('string'))).toMatchObject({ version: 2 })
    expect(columns).not.toHaveBeenCalled()
  },
)

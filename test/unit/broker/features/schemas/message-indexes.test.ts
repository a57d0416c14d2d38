// Whichever id a serializer gets, Java's deserializer finds the message that was written.

import { hash } from 'node:crypto'
import { planImport } from '@samsa/kafka-client/schema-registry/import-plan'
import { guidOf } from '@samsa/proto/schema/framed'
import { expect, it } from 'vitest'
import { parseProto } from '../../../../support/protobuf-samples.ts'
import { foreignVersion, RegistryDriver } from '../../../../support/registry-driver.ts'
import { declaredIndexes } from '../../../../support/schemas/protobuf.ts'

const subject = 'events-value'
const proto = (schema: string) => ({ schemaType: 'PROTOBUF', schema })
const file = (more = '') =>
  parseProto(`syntax = "proto3"; package shop; message Event {
    map<string, string> labels = 1; message Paid {} message Refunded {} ${more} }`)
const [text, descriptor] = [proto(file().print()), proto(file().serialize())]
/** As Java's serializer sends it, and Confluent's registry serves it. */
const spelled = proto(
  [
    'syntax = "proto3";\npackage shop;\n\nmessage Event {',
    '  repeated .shop.Event.LabelsEntry labels = 1;\n',
    '  message LabelsEntry {\n    option map_entry = true;\n  ',
    '    string key = 1;\n    string value = 2;\n  }',
    '  message Paid {}\n  message Refunded {}\n}\n',
  ].join('\n'),
)
const paidIn = ({ schema }: { schema: string }) => declaredIndexes(schema).Paid?.[1]

it.each([
  ['a descriptor', descriptor, false, 1],
  ['a normalized descriptor', descriptor, true, 1],
  ["Java's text", spelled, false, 1],
  ["Java's text with normalize.schemas", spelled, true, 0],
  ['a text with map<>', text, false, 0],
  ['a normalized text with map<>', text, true, 0],
])('keeps the indexes of %s, whatever the subject has', async (_, schema, normalize, index) => {
  for (const before of [[], [text], [descriptor], [spelled, text]]) {
    const registry = new RegistryDriver()
    for (const one of before) await registry.register(subject, one)
    const { id } = await registry.call('register', { subject, schema, normalize })
    const served = await registry.call('getById', { id })
    expect(paidIn(served)).toBe(index)
    // protoc and Go's clients refuse that option.
    expect(served.schema).not.toContain('map_entry')
    expect(await registry.call('lookUp', { subject, schema, normalize })).toMatchObject({ id })
  }
})

it("keeps the indexes of Java's text where only the config normalizes", async () => {
  const registry = new RegistryDriver()
  await registry.call('setConfig', { config: { normalize: true } })
  expect(paidIn(await registry.register(subject, spelled))).toBe(1)
})

it("finds a descriptor in Confluent's record, and serves that as it is", async () => {
  const registry = new RegistryDriver([foreignVersion(subject, 1, { ...spelled, id: 7 })])
  expect(await registry.register(subject, descriptor)).toMatchObject({ ...spelled, id: 7 })
  const request = { subject, schema: spelled, normalize: true }
  expect(paidIn(await registry.call('register', request))).toBe(0)
})

it('looks up a version with other indexes only if those are of parts', async () => {
  const registry = new RegistryDriver()
  await registry.register(subject, text)
  await expect(registry.call('lookUp', { subject, schema: descriptor })).rejects.toThrow(
    'version 1 gives nested messages other indexes',
  )
  const whole = file('Paid paid = 2; Refunded refunded = 3;')
  const { id } = await registry.register(subject, proto(whole.print()))
  const request = { subject, schema: proto(whole.serialize()) }
  expect(await registry.call('lookUp', request)).toMatchObject({ id })
  await registry.call('setMode', { mode: 'READONLY' })
  expect(await registry.call('register', request)).toMatchObject({ id })
  await expect(registry.register(subject, descriptor)).rejects.toThrow('READONLY')
})

it('looks up an imported file whatever its indexes', async () => {
  const registry = new RegistryDriver()
  const name = 'event.proto'
  const { id } = await registry.register(name, text)
  await registry.register(subject, {
    ...proto(`syntax = "proto3"; import "${name}"; message A { shop.Event.Paid paid = 1; }`),
    references: [{ name, subject: name, version: 1 }],
  })
  expect(await registry.call('lookUp', { subject: name, schema: descriptor })).toMatchObject({ id })
})

it('restores the indexes of an imported version whose guid proves them', async () => {
  const guid = guidOf(hash('md5', spelled.schema, 'buffer'))
  const registry = new RegistryDriver([
    foreignVersion(subject, 1, { ...text, id: 1, guid }),
    foreignVersion('other', 1, { ...text, id: 2, guid: guid.replace(/^.{8}/, '00000000') }),
  ])
  expect(paidIn(await registry.call('getByGuid', { guid }))).toBe(1)
  expect((await registry.call('listSchemas', {})).map(paidIn)).toEqual([1, 0])
  expect(await registry.register(subject, descriptor)).toMatchObject({ id: 1, guid })
})

it('restores the indexes of an id by a repeated import, and never takes them away', async () => {
  const registry = new RegistryDriver([
    foreignVersion(subject, 1, { ...text, id: 1 }),
    foreignVersion('other', 1, { ...text, id: 1, deleted: true }),
  ])
  const { guid } = await registry.call('getById', { id: 1 })
  const contents = (schema: { schema: string }) => {
    const one = { ...schema, subject, version: 1, id: 1, deleted: false }
    return { versions: new Map([[`version 1 of ${subject}`, one]]), configs: new Map() }
  }
  const { added } = await planImport(contents(spelled), contents(text))
  expect(added).toMatchObject([spelled])
  await registry.call('setMode', { mode: 'IMPORT', force: true })
  const mended = await registry.register(subject, { ...spelled, id: 1, version: 1 })
  const all = await registry.call('listSchemas', { deleted: true })
  expect(all.map(paidIn)).toEqual([1, 1])
  expect(all).toMatchObject([{ guid }, { guid, deleted: true }])
  expect(await planImport(contents(spelled), contents(mended))).toMatchObject({
    added: [],
    conflicts: [],
  })
  await expect(registry.register(subject, { ...text, id: 1 })).rejects.toThrow('another schema')
})

// The registry's decisions: other registries' records and known faults, imports, and rights.
// The API's ordinary behaviour is in test/conformance/schemas/scenarios.test.ts.

import {
  operations,
  patternTypes,
  permissionTypes,
  resourceTypes,
} from '@samsa/broker/access/authorization/acl'
import { Authorizer } from '@samsa/broker/access/authorization/authorizer'
import type { Refusal } from '@samsa/broker/features/schemas/errors'
import { catalog } from '@samsa/broker/features/table'
import { Caller } from '@samsa/broker/protocols/shared/rules/caller'
import type { AccessControlEntry } from '@samsa/controller/image'
import { describe, expect, it } from 'vitest'
import { avroSchema, foreignVersion, RegistryDriver } from '../../../../support/registry-driver.ts'
import { noAudit } from '../../../../support/rights/fake-caller.ts'

const subject = 'orders-value'
const [one, two] = [avroSchema(1), avroSchema(2)]
const referring = {
  schema: '["null","R"]',
  references: [{ name: 'R', subject: 'shared', version: 1 }],
}
const refused = (asked: Promise<unknown>, refusal: Refusal) =>
  expect(asked).rejects.toMatchObject({ refusal })
const proto = (text: string) => ({
  schemaType: 'PROTOBUF',
  schema: `syntax = "proto3"; package p; ${text}`,
})

describe('records', () => {
  it("are Confluent's, and Avro is printed as by Java (Redpanda #4970)", async () => {
    const registry = new RegistryDriver()
    const { guid } = await registry.register('s', { schema: '{ "type": "string" }' })
    await registry.call('setConfig', { config: { compatibilityLevel: 'full' } })
    await registry.call('deleteSubject', { subject: 's' })
    await registry.call('deleteSubject', { subject: 's', permanent: true })
    expect(registry.log.flatMap(({ key, value }) => [key, value])).toEqual([
      '{"keytype":"SCHEMA","subject":"s","version":1,"magic":1}',
      `{"subject":"s","version":1,"id":1,"guid":"${guid}","schema":"\\"string\\"","deleted":false}`,
      '{"keytype":"CONFIG","subject":null,"magic":0}',
      '{"compatibilityLevel":"FULL"}',
      '{"keytype":"DELETE_SUBJECT","subject":"s","magic":0}',
      '{"subject":"s","version":1}',
      '{"keytype":"NOOP","subject":"samsa.highest.id","magic":0}',
      '{"id":1}',
      '{"keytype":"SCHEMA","subject":"s","version":1,"magic":1}',
      null,
    ])
  })

  it('keep unknown fields, and stay deleted under a key of another order (Confluent #2961)', async () => {
    const registry = new RegistryDriver([foreignVersion(subject, 1, { ...one, id: 7, ts: 5 })])
    await registry.call('deleteVersion', { subject, version: 1 })
    expect(registry.log.at(-1)?.value).toContain('"ts":5')
    await registry.call('deleteVersion', { subject, version: 1, permanent: true })
    registry.restart()
    expect(registry.state.sizeBytes).toBe(0)
    expect(await registry.register(subject, two)).toMatchObject({ id: 8, version: 1 })
  })

  it('are deleted by an empty value, as Karapace writes it', () => {
    const record = foreignVersion(subject, 1, { ...one, id: 1 })
    expect(new RegistryDriver([record, { ...record, value: '' }]).state.subjects()).toEqual([])
  })

  it('that cannot be read keep their id and version', async () => {
    const registry = new RegistryDriver([
      { key: 'no JSON', value: '1' },
      { key: '{"keytype":"ASSOC"}', value: '{}' },
      { key: '{"keytype":"DELETE_SUBJECT","subject":"x"}', value: null },
      foreignVersion(subject, 1, { ...one, id: 7, references: [null] }),
    ])
    expect(await registry.register(subject, one)).toMatchObject({ id: 8, version: 2 })
  })

  it('with one id for two schemas are told apart by subject (Karapace #876)', async () => {
    const registry = new RegistryDriver([
      foreignVersion('a', 1, { ...one, id: 1 }),
      foreignVersion('b', 1, { ...two, id: 1 }),
    ])
    expect(await registry.call('getById', { id: 1, subject: 'b' })).toMatchObject(two)
    expect(await registry.register('c', two)).toMatchObject({ id: 2 })
  })

  it('with an invalid schema are served, and not taken for compatible', async () => {
    const schema = '{"type":"what"}'
    const registry = new RegistryDriver([foreignVersion(subject, 1, { schema, id: 1 })])
    expect(await registry.register(subject, { schema })).toMatchObject({ id: 1, schema })
    await expect(registry.register(subject, one)).rejects.toThrow('version 1 cannot be compared')
  })

  it('are not added to a full registry, which still answers and deletes', async () => {
    const registry = new RegistryDriver()
    registry.bytesMax = 1
    await registry.register(subject, one)
    await refused(registry.register(subject, two), 'tooLarge')
    await registry.register(subject, one)
    for (const permanent of [false, true])
      await registry.call('deleteSubject', { subject, permanent })
    await registry.register(subject, two)
  })
})

describe('the same schema', () => {
  it('is found in a text that another registry printed (Karapace #89)', async () => {
    const { type, name, fields } = JSON.parse(one.schema)
    const schema = JSON.stringify({ fields, name, type }, null, 1)
    const registry = new RegistryDriver([foreignVersion(subject, 3, { schema, id: 7 })])
    expect(await registry.call('lookUp', { subject, schema: one })).toMatchObject({ id: 7, schema })
    expect(await registry.register(subject, one)).toMatchObject({ version: 3 })
  })

  it('is found in any order of properties, also by normalize (Confluent #2956)', async () => {
    const registry = new RegistryDriver()
    await registry.register(subject, { schema: '{"type":"int","c":1,"b":1,"a":1}' })
    const request = { subject, schema: { schema: '{"type":"int","b":1,"c":1,"a":1}' } }
    expect(await registry.call('lookUp', request)).toMatchObject({ id: 1 })
    expect(await registry.call('lookUp', { ...request, normalize: true })).toMatchObject({ id: 1 })
  })

  it('is not one with another doc or description', async () => {
    const registry = new RegistryDriver()
    for (const [at, doc] of ['old', 'new'].entries()) {
      const avro = { schema: JSON.stringify({ ...JSON.parse(one.schema), doc }) }
      const json = { schemaType: 'JSON', schema: JSON.stringify({ description: doc }) }
      expect((await registry.register('avro', avro)).version).toBe(at + 1)
      expect((await registry.register('json', json)).version).toBe(at + 1)
    }
  })

  it('is found as a descriptor, with imports (Karapace #442, #1263, Redpanda #5771)', async () => {
    const registry = new RegistryDriver()
    await registry.register('a.proto', proto('message A {}'))
    const imports = 'import "a.proto"; import "google/type/date.proto";'
    const { id } = await registry.register(subject, {
      ...proto(`${imports} message B { A a = 1; google.type.Date d = 2; }`),
      references: [{ name: 'a.proto', subject: 'a.proto', version: -1 }],
    })
    const descriptor = await registry.call('getById', { id, format: 'serialized' })
    expect(descriptor.schema).toMatch(/^[\w+/=]+$/)
    expect(await registry.register(subject, descriptor)).toMatchObject({ id, version: 1 })
  })

  it("is found with the metadata that it inherited, and with the config's", async () => {
    const registry = new RegistryDriver()
    await registry.call('setConfig', { config: { overrideMetadata: { properties: { b: '2' } } } })
    const first = { ...one, metadata: { properties: { a: '1', b: '1' } } }
    for (const [at, schema] of [first, two, first, two].entries()) {
      expect(await registry.register(subject, schema)).toMatchObject({
        version: (at % 2) + 1,
        metadata: { properties: { a: '1', b: '2' } },
      })
    }
  })
})

it('imports in any order and again, but never over an id or version', async () => {
  const registry = new RegistryDriver()
  await registry.call('setMode', { mode: 'IMPORT' })
  for (const id of [9, 4, 9]) await registry.register(subject, { ...one, id, version: id })
  await refused(registry.register('other', { ...two, id: 9 }), 'notPermitted')
  await refused(registry.register(subject, { ...two, id: 5, version: 4 }), 'notPermitted')
  await registry.call('deleteMode', {})
  expect(await registry.register(subject, two)).toMatchObject({ id: 10 })
  expect(await registry.call('listVersions', { subject })).toEqual([4, 9, 10])
})

it("inlines Avro's references only for format=resolved", async () => {
  const registry = new RegistryDriver()
  await registry.register('shared', one)
  const { id } = await registry.register(subject, referring)
  const textAs = async (format: string) => (await registry.call('getById', { id, format })).schema
  expect(await textAs('resolved')).toBe(`["null",${one.schema}]`)
  expect(await textAs('serialized')).toBe(referring.schema)
})

it('adds a property to an open object only with the lenient policy', async () => {
  const registry = new RegistryDriver()
  const register = (properties: object) =>
    registry.register(subject, {
      schemaType: 'JSON',
      schema: JSON.stringify({ type: 'object', properties }),
    })
  await register({})
  await refused(register({ a: { type: 'string' } }), 'incompatible')
  await registry.call('setConfig', { config: { compatibilityPolicy: 'LENIENT' } })
  await register({ a: { type: 'string' } })
})

it('keeps what a soft-deleted schema refers to', async () => {
  const registry = new RegistryDriver()
  await registry.register('shared', one)
  await registry.register(subject, referring)
  await refused(registry.call('deleteSubject', { subject: 'shared' }), 'referenced')
  for (const name of [subject, 'shared']) await registry.call('deleteSubject', { subject: name })
  await refused(
    registry.call('deleteSubject', { subject: 'shared', permanent: true }),
    'referenced',
  )
})

describe('rights', () => {
  async function withRight(operation: keyof typeof operations, resourceName: string) {
    const registry = new RegistryDriver()
    await registry.register('secret-value', two)
    await registry.register('shared', one)
    await registry.register(subject, referring)
    return grant(registry, operation, resourceName)
  }

  /** Replaces the caller and its one right. */
  function grant(
    registry: RegistryDriver,
    operation: keyof typeof operations,
    resourceName: string,
    { principal = 'User:alice', denied }: { principal?: string; denied?: string } = {},
  ) {
    const caller = { principal, host: '127.0.0.1', listener: '' }
    const entry = {
      ...caller,
      id: '',
      resourceName,
      resourceType: resourceTypes.TOPIC,
      patternType: patternTypes.LITERAL,
      operation: operations[operation],
      permissionType: permissionTypes.ALLOW,
    }
    const entries = new Map<string, AccessControlEntry>([['', entry]])
    if (denied !== undefined) {
      const denial = { resourceName: denied, operation: operations.READ }
      entries.set('denial', { ...entry, ...denial, permissionType: permissionTypes.DENY })
    }
    const options = {
      entries: () => entries,
      superUsers: new Set<string>(),
      allowIfNoneFound: false,
    }
    const authorizer = new Authorizer({ ...options, internalTopics: catalog.internalTopics })
    registry.principal = caller.principal
    registry.caller = new Caller({ authorizer: () => authorizer, audit: noAudit }, caller)
    return registry
  }

  it("let a consumer read its topic's schemas with their references, and no more", async () => {
    const registry = await withRight('READ', 'orders')
    expect(await registry.call('listSubjects', {})).toEqual([subject, 'shared'])
    expect(await registry.call('getVersion', { subject: 'shared', version: 1 })).toMatchObject(one)
    await expect(registry.call('getById', { id: 1, subject })).rejects.toThrow('a subject of this')
    await refused(registry.register(subject, referring), 'denied')
  })

  it('let a producer register for its topic, but not change what is shared', async () => {
    const registry = await withRight('WRITE', 'orders')
    for (const name of ['shared', 'orders-key', 'orders-com.acme.R'])
      await registry.register(name, one)
    for (const name of ['shared', 'orders-eu-value', 'orders-types.proto', 'orders']) {
      await refused(registry.register(name, two), 'denied')
    }
    await refused(registry.call('deleteSubject', { subject }), 'denied')
    await refused(registry.call('setConfig', { subject, config: {} }), 'denied')
    await (await withRight('WRITE', '/subject/shared')).register('shared', two)
  })

  it.each([
    ['shop.order_created', { schema: '{"type":"record","name":"shop.order_created","fields":[]}' }],
    ['shop.paid', { schema: '{"type":"record","name":"paid","namespace":"shop","fields":[]}' }],
    ['paid', { schemaType: 'JSON', schema: '{"title":"paid"}' }],
    ['p.paid', proto('message paid {}')],
  ])('of a topic cover its record %s, but no other schema of that name', async (name, schema) => {
    const registry = await withRight('WRITE', 'orders')
    const own = { subject: `orders-${name}`, version: 1 }
    await refused(registry.register(own.subject, two), 'denied')
    const { id } = await registry.register(own.subject, schema)
    expect(await grant(registry, 'READ', 'orders').call('getVersion', own)).toMatchObject({ id })
    grant(registry, 'READ', `/subject/${own.subject}`)
    expect(await registry.call('getVersion', own)).toMatchObject({ id })
    grant(registry, 'READ', 'orders', { denied: `/subject/${own.subject}` })
    await refused(registry.call('getVersion', own), 'denied')

    const other = await withRight('WRITE', `/subject/${own.subject}`)
    await other.register(own.subject, two)
    await refused(grant(other, 'ALL', 'orders').call('getVersion', own), 'denied')
  })

  it('reach only the versions that are referred to', async () => {
    const registry = await withRight('ALL', '*')
    const later = await registry.register('shared', avroSchema(3))
    grant(registry, 'WRITE', 'orders')
    const shared = { subject: 'shared' }
    expect(await registry.call('getVersion', { ...shared, version: -1 })).toMatchObject(one)
    expect(await registry.call('listVersions', shared)).toEqual([1])
    expect(await registry.call('listSchemas', { subjectPrefix: 'shared' })).toMatchObject([one])
    const references = [{ name: 'R', ...shared, version: 2 }]
    await refused(registry.call('getVersion', later), 'denied')
    await refused(registry.call('getByGuid', later), 'denied')
    await refused(registry.call('check', { ...shared, schema: two }), 'denied')
    await refused(registry.call('lookUp', { ...shared, schema: avroSchema(3) }), 'schemaNotFound')
    await refused(registry.register('shared', avroSchema(3)), 'denied')
    await refused(registry.register(subject, { ...referring, references }), 'denied')
  })

  it("end when they are taken, whatever the caller has referred to, but not others'", async () => {
    const registry = await withRight('ALL', '*')
    const secret = { subject: 'secret-value', version: 1 }
    const references = [{ name: 'R', ...secret }]
    const { id } = await registry.register('orders-key', { ...referring, references })
    registry.restart()
    grant(registry, 'ALL', 'orders')
    expect(await registry.call('getById', { id })).not.toHaveProperty('registeredBy')
    expect(await registry.call('listSubjects', {})).not.toContain(secret.subject)
    await refused(registry.call('getVersion', secret), 'denied')
    await refused(registry.call('getById', { id: 1 }), 'denied')
    await refused(registry.call('getById', { id, format: 'resolved' }), 'denied')
    await refused(registry.register('orders-a.B', { ...referring, references }), 'denied')
    const probe = { subject: 'orders-key', schema: { schema: two.schema.replace('int', 'null') } }
    expect((await registry.call('check', probe)).messages.join()).toMatch(
      /^the reasons need the right/,
    )
    grant(registry, 'READ', 'orders', { principal: 'User:bob' })
    expect(await registry.call('getVersion', secret)).toMatchObject(two)
  })

  it('do not reach what a DENY protects', async () => {
    const registry = await withRight('READ', 'orders')
    grant(registry, 'READ', 'orders', { denied: '/subject/shared' })
    expect(await registry.call('listSubjects', {})).toEqual([subject])
    await refused(registry.call('getVersion', { subject: 'shared', version: 1 }), 'denied')
    await refused(
      registry.call('getVersion', { subject, version: 1, format: 'resolved' }),
      'denied',
    )
  })

  it('are not widened by references, aliases or imports', async () => {
    const registry = await withRight('ALL', 'orders')
    const references = [{ name: 'R', subject: 'secret-value', version: 1 }]
    await refused(registry.register('orders-key', { ...referring, references }), 'denied')
    await registry.call('setConfig', { subject, config: { alias: 'secret-value' } })
    await refused(registry.call('getVersion', { subject, version: 1 }), 'denied')
    await refused(registry.call('setMode', { subject, mode: 'IMPORT', force: true }), 'denied')
    await refused(registry.call('setConfig', { config: {} }), 'denied')
  })
})

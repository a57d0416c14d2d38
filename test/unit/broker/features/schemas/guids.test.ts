// Records that name their schema by a guid stay readable, whichever registry gave it.

import { hash } from 'node:crypto'
import { guidOf } from '@samsa/proto/schema/framed'
import { expect, it } from 'vitest'
import { foreignVersion, RegistryDriver } from '../../../../support/registry-driver.ts'

const schema = '{"type":"record","name":"Mmeta","fields":[{"name":"a","type":"int"}]}'
const metadata = { tags: { '**.a': ['PII'] }, properties: { owner: 'team-a' } }
/** Confluent Schema Registry 8.2.1 gave this to the schema with the metadata. */
const guid = '97021e4d-e422-f822-a6f9-9ff0a8963354'
const md5Of = (text: string) => guidOf(hash('md5', text, 'buffer'))
const takenOver = (fields: object) =>
  new RegistryDriver([foreignVersion('a', 1, { id: 1, schema, ...fields })])

it("is Confluent's, for its records and for new schemas", async () => {
  expect(await takenOver({ metadata }).call('getByGuid', { guid })).toMatchObject({ guid })
  expect(await new RegistryDriver().register('a', { schema, metadata })).toMatchObject({ guid })
})

it('has sets and maps sorted, and the defaults of rules', async () => {
  const rule = { name: 'n', type: 'CEL', tags: ['y', 'x'], params: { b: '2', a: '1' }, expr: 'e' }
  const ruleSet = {
    domainRules: [{ ...rule, doc: null, disabled: true }],
    migrationRules: [
      { name: 'm', kind: 'CONDITION', mode: 'UPGRADE', type: 'T', onFailure: 'DLQ' },
    ],
  }
  const registry = takenOver({
    metadata: { sensitive: ['q', 'p'], properties: { 9: 'a', 10: 'b' } },
    ruleSet,
  })
  expect((await registry.call('getById', { id: 1 })).guid).toBe(
    md5Of(`${schema}\x0110b9apq\x01mCONDITIONUPGRADETDLQnTRANSFORMWRITEREADCELxya1b2e\x01`),
  )
})

it('is the md5 of a record with encrypted metadata', async () => {
  const md5 = Buffer.from(guid.replaceAll('-', ''), 'hex').toString('base64')
  const registry = takenOver({ md5, metadata: { properties: { owner: 'encrypted' } } })
  expect(await registry.call('getById', { id: 1 })).toMatchObject({ guid })
})

it('may also be the one of version 0.3.0, which that has served or stored', async () => {
  const own = md5Of(`${schema}[{"properties":{"owner":"team-a"},"tags":{"**.a":["PII"]}},null]`)
  for (const registry of [takenOver({ metadata }), takenOver({ metadata, guid: own })]) {
    const first = await registry.call('getByGuid', { guid: own })
    expect(await registry.call('getByGuid', { guid })).toEqual(first)
    expect(await registry.register('b', { schema, metadata })).toMatchObject({
      id: 1,
      guid: first.guid,
    })
  }
})

it("is not shared by schemas for which Confluent's is the same", async () => {
  const registry = new RegistryDriver()
  for (const [at, properties] of [{ ab: 'c' }, { a: 'bc' }].entries()) {
    const added = await registry.register(`s${at}`, { schema, metadata: { properties } })
    expect(added.id).toBe(at + 1)
    expect((await registry.call('getByGuid', added)).metadata).toEqual({ properties })
  }
})

it('is found for metadata and rules of any shape', () => {
  const odd = {
    metadata: { tags: { a: 1 }, properties: [{}] },
    ruleSet: { domainRules: [null, 1] },
  }
  expect(takenOver(odd).state.versionCount).toBe(1)
})

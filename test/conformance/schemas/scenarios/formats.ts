// What depends on the format: printing, normalising, references and descriptors.

import { expect } from 'vitest'
import { record } from '../../../support/schemas/rest.ts'
import type { Scenario } from '../../../support/schemas/scene.ts'

const proto = (text: string) => ({
  schemaType: 'PROTOBUF',
  schema: `syntax = "proto3"; package ~; ${text}`,
})
const json = (properties: object) => ({
  schemaType: 'JSON',
  schema: JSON.stringify({ title: '~', type: 'object', properties }),
})

const samples = {
  Avro: {
    name: '~',
    part: record('~', 'price'),
    brokenPart: record('~', { name: 'price', type: 'string' }),
    whole: record('Whole', { name: 'part', type: '~' }),
    unsorted: { schema: '{"type":"int","b":"~","a":1}' },
    sorted: { schema: '{"type":"int","a":1,"b":"~"}' },
  },
  Protobuf: {
    name: 'shop/part.proto',
    part: proto('message Part { int32 price = 1; }'),
    brokenPart: proto('message Part { string price = 1; }'),
    whole: proto('import "shop/part.proto"; message Whole { Part part = 1; }'),
    unsorted: proto('message A { A b = 2; int32 a = 1; }'),
    sorted: proto('message A { int32 a = 1; .~.A b = 2; }'),
  },
  'JSON Schema': {
    name: 'part.json',
    part: json({ price: { type: 'integer' } }),
    brokenPart: json({ price: { type: 'string' } }),
    whole: json({ part: { $ref: 'part.json' } }),
    unsorted: json({ b: {}, a: {} }),
    sorted: json({ a: {}, b: {} }),
  },
}

export function formats(scenario: Scenario): void {
  for (const [format, sample] of Object.entries(samples)) {
    const { name, part, brokenPart, whole, sorted, unsorted } = sample
    const references = (version: number) => [{ name, subject: '~part', version }]
    const using = (version: number) => ({ ...whole, references: references(version) })

    scenario(`resolves and protects references of ${format}`, async ({ call, must, register }) => {
      await call('POST /subjects/~/versions', whole).fails(42201)
      await call('POST /subjects/~/versions', using(1)).fails(42201, /~part/)
      await register(part, '~part')
      const { id } = await register(using(1))
      await call(`GET /schemas/ids/${id}`).has({ references: references(1) })
      await call('POST /subjects/~', using(1)).has({ id })
      await call('GET /subjects/~part/versions/1/referencedby').is([id])
      await call('DELETE /subjects/~part').fails(42206)
      await call('DELETE /subjects/~part/versions/1').fails(42206)
      await call('POST /subjects/~part/versions', brokenPart).fails(40901, /price/)
      await must('PUT /config/~part', { compatibility: 'NONE' })
      await register(brokenPart, '~part')
      await call('POST /subjects/~/versions', using(2)).fails(40901, /price/)
      await must('DELETE /subjects/~')
      await call('DELETE /subjects/~part').is([1, 2])
    })

    scenario(`normalises ${format} when it is asked to`, async ({ call, must, register }) => {
      const { id } = await must('POST /subjects/~/versions?normalize=true', sorted)
      await call('POST /subjects/~?normalize=true', unsorted).has({ id })
      await call('POST /subjects/~2/versions?normalize=true', unsorted).has({ id })
      await must('PUT /config/~3', { normalize: true })
      await call('POST /subjects/~3/versions', unsorted).has({ id })
      // What was stored without it is found with it.
      const plain = await register(unsorted, '~plain')
      expect(plain.id).not.toBe(id)
      await call('POST /subjects/~plain?normalize=true', unsorted).has({ id: plain.id })
      const spaced = { ...unsorted, schema: unsorted.schema.replaceAll('{', '{\n  ') }
      await call('POST /subjects/~plain/versions', spaced).has({ id: plain.id })
    })
  }

  scenario('finds Avro that has its references inlined', async ({ call, register }) => {
    const { name, part, brokenPart, whole } = samples.Avro
    const inlined = ({ schema }: typeof part) =>
      record('Whole', { name: 'part', type: JSON.parse(schema) })
    await register(part, '~part')
    const references = [{ name, subject: '~part', version: 1 }]
    const { id } = await register({ ...whole, references })
    await call('POST /subjects/~', inlined(part)).has({ id, references })
    await call('POST /subjects/~/versions', inlined(part)).has({ id, version: 1 })
    await call('POST /subjects/~', inlined(brokenPart)).fails(40403)
    await call('POST /subjects/~', whole).fails(42201)
  })

  scenario("prints Avro as Java's library does", async ({ call, register }) => {
    const field = (type: string) => `{"name":"n","type":${type},"default":9223372036854775807}`
    await register({
      schema: `{"x": 1, "fields": [${field('{"type": "long"}')}], "name": "a.~", "type": "record"}`,
    })
    await call('GET /subjects/~/versions/1').has({
      schema: `{"type":"record","name":"~","namespace":"a","fields":[${field('"long"')}],"x":1}`,
    })
  })

  scenario('gives and takes descriptors of Protobuf', async ({ call, must, register }) => {
    const { name, part } = samples.Protobuf
    await register(part, '~part')
    const body = {
      ...proto(`import "${name}"; import "google/type/money.proto";
        message Whole { map<string, Part> parts = 1; optional google.type.Money price = 2; }`),
      references: [{ name, subject: '~part', version: 1 }],
    }
    const { id, guid } = await register(body)
    const { schema } = await must(`GET /schemas/ids/${id}?format=serialized`)
    expect(Buffer.from(schema, 'base64').toString()).toContain('PartsEntry')
    await call(`GET /schemas/guids/${guid}?format=serialized`).has({ schema })
    await call('GET /subjects/~/versions/latest?format=serialized').has({ schema })
    await call('POST /subjects/~?format=serialized', { ...body, schema }).has({ id, schema })
    await call('POST /subjects/~/versions', { ...body, schema }).has({ id })
  })
}

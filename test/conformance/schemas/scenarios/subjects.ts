// Subjects, versions and ids: registering, finding, listing and deleting them.

import { expect } from 'vitest'
import { mediaType, optional, record } from '../../../support/schemas/rest.ts'
import type { Scenario } from '../../../support/schemas/scene.ts'

export const first = record('~', 'a')
export const second = record('~', 'a', optional('b'))
export const third = record('~', 'a', optional('c'))

export function subjects(scenario: Scenario): void {
  scenario('describes itself', async ({ call }) => {
    await call('GET /').is({})
    await call('GET /schemas/types').is(expect.arrayContaining(['AVRO', 'JSON', 'PROTOBUF']))
    await call('GET /v1/metadata/id').has({
      scope: { clusters: { 'kafka-cluster': expect.any(String) } },
    })
    await call('GET /config').has({ compatibilityLevel: 'BACKWARD' })
    await call('GET /mode').is({ mode: 'READWRITE' })
    await call('GET /nothing').fails(404)
  })

  scenario('finds a schema by version, id, guid and text', async ({ call, register }) => {
    await register(first)
    const { id, guid } = await register(second)
    const fields = { guid, schemaType: 'AVRO', ...second, ts: expect.any(Number), deleted: false }
    const found = { subject: '~', version: 2, id, ...fields }
    for (const version of [2, 'latest', -1])
      await call(`GET /subjects/~/versions/${version}`).has(found)
    await call('POST /subjects/~', second).has(found)
    await call(`GET /schemas/ids/${id}?subject=~`).is({ subject: '~', version: 2, ...fields })
    await call(`GET /schemas/ids/${id}?subject=&fetchMaxId=true`).has({ maxId: id })
    await call(`GET /schemas/guids/${guid}`).is(fields)
    expect(await call(`GET /schemas/ids/${id}/schema`).text()).toBe(second.schema)
    expect(await call('GET /subjects/~/versions/1/schema').text()).toBe(first.schema)
  })

  scenario('gives a schema one id, and one version in each subject', async ({ call, register }) => {
    const { id, guid } = await register(first)
    await register(second)
    const padded = { ...first, schemaType: 'AVRO', references: [], metadata: null, ruleSet: null }
    await call('POST /subjects/~/versions?normalize=False', padded).has({ id })
    await call('POST /subjects/~2/versions/', first).has({ id, guid, version: 1 })
    await call('GET /subjects/~/versions').is([1, 2])
    await call(`GET /schemas/ids/${id}/subjects`).is(['~', '~2'])
    await call(`GET /schemas/ids/${id}/versions`).is(
      ['~', '~2'].map((subject) => ({ subject, version: 1 })),
    )
  })

  scenario('makes an earlier schema the latest again', async ({ call, register }) => {
    const { id } = await register(first)
    await register(second)
    const numbered = (version: number) => ({
      version,
      metadata: { properties: { 'confluent:version': String(version) } },
    })
    const back = await register({ ...first, version: -1 })
    expect(back.id).not.toBe(id)
    await call('GET /subjects/~/versions/latest').has({ ...first, ...numbered(3) })
    await call('POST /subjects/~/versions', { ...first, version: -1 }).has({ id: back.id })
    await call('POST /subjects/~/versions', second).has({ version: 2 })
    await call('POST /subjects/~/versions', third).has(numbered(4))
    await call('POST /subjects/~/versions', { ...third, metadata: {} }).has(numbered(4))
    const { metadata } = numbered(5)
    for (const _ of [1, 2])
      await call('POST /subjects/~/versions', { ...second, metadata }).has(numbered(5))
  })

  scenario('orders registrations that arrive together', async ({ call, register }) => {
    const bodies = [first, second, third]
    const all = await Promise.all([...bodies, ...bodies].map((body) => register(body)))
    const ids = all.map(({ id }) => id)
    expect(ids.slice(3)).toEqual([...new Set(ids)])
    await call('GET /subjects/~/versions').is([1, 2, 3])
  })

  scenario('says what is missing or invalid', async ({ call, register }) => {
    await call('GET /subjects/~/versions').fails(40401)
    await call('GET /subjects/~/versions/latest').fails(40401)
    await call('POST /subjects/~', first).fails(40401)
    await call('DELETE /subjects/~').fails(40401)
    await register(first)
    await call('GET /subjects/~/versions/2').fails(40402)
    await call('DELETE /subjects/~/versions/2').fails(40402)
    await call('POST /subjects/~', second).fails(40403)
    await call('GET /schemas/ids/2000000000').fails(40403)
    await call('GET /schemas/guids/00000000-0000-0000-0000-000000000000').fails(40403)
    for (const version of [0, -2, 'first', 2 ** 31])
      await call(`GET /subjects/~/versions/${version}`).fails(42202)
    for (const schemaType of ['AVRO', 'JSON', 'PROTOBUF', 'XML']) {
      await call('POST /subjects/~2/versions', { schemaType, schema: '{"type":7}' }).fails(42201)
    }
    await call('POST /subjects/~2/versions', {}).fails(42201)
    await call('POST /subjects/~%00/versions', first).fails(42208)
    await call('GET /subjects?subjectPrefix=~&deleted=true').is(['~'])
  })

  scenario('takes any text as a subject', async ({ call, register }) => {
    for (const subject of ['~/a/b.proto', '~ +%2F?#', '~:ü😀', '__proto__']) {
      await register(first, subject)
      await call(`GET /subjects/${encodeURIComponent(subject)}/versions/1`).has({ subject })
    }
  })

  scenario('lists in pages', async ({ call, register }) => {
    for (const subject of ['~c', '~a', '~b']) await register(first, subject)
    await register(second, '~a')
    await call('GET /subjects?subjectPrefix=~&offset=0&limit=-1').is(['~a', '~b', '~c'])
    await call('GET /subjects?subjectPrefix=~&offset=1&limit=1').is(['~b'])
    await call('GET /subjects/~a/versions?offset=1').is([2])
    await call('GET /schemas?subjectPrefix=~&offset=1&limit=2').has([second, { subject: '~b' }])
    await call('GET /schemas?subjectPrefix=~&latestOnly=true').has([second, first, first])
  })

  scenario('takes each media type', async ({ url }) => {
    const others = ['vnd.schemaregistry+json', 'json; charset=utf-8', 'octet-stream']
    for (const type of [mediaType, ...others.map((name) => `application/${name}`)]) {
      const { status, headers } = await fetch(`${url}/subjects/media/versions`, {
        method: 'POST',
        headers: { 'content-type': type, accept: mediaType },
        body: JSON.stringify({ schema: '"int"' }),
      })
      expect([status, headers.get('content-type')], type).toEqual([200, mediaType])
    }
  })
}

export function deletion(scenario: Scenario): void {
  scenario('deletes a version softly, then for good', async ({ call, register }) => {
    await register(first)
    const { id, guid } = await register(second)
    await call('DELETE /subjects/~/versions/2?permanent=true').fails(40407)
    await call('DELETE /subjects/~/versions/latest').is(2)
    await call('DELETE /subjects/~/versions/2').fails(40406)
    await call('GET /subjects/~/versions/latest').has({ version: 1 })
    await call('GET /subjects/~/versions/2').fails(40402)
    await call('GET /subjects/~/versions/2?deleted=true').has(second)
    await call('GET /subjects/~/versions?deleted=true').is([1, 2])
    await call('GET /subjects/~/versions?deletedOnly=true').is([2])
    await call('GET /subjects/~/versions?deleted=true&deletedAsNegative=true').is([1, -2])
    await call('POST /subjects/~', second).fails(40403)
    await call('POST /subjects/~?deleted=true', second).has({ id })
    await call(`GET /schemas/ids/${id}`).has(second)
    await call(`GET /schemas/ids/${id}/versions`).is([])
    await call('DELETE /subjects/~/versions/2?permanent=true').is(2)
    await call(`GET /schemas/ids/${id}`).fails(40403)
    await call(`GET /schemas/guids/${guid}`).fails(40403)
    expect((await register(third)).id).toBeGreaterThan(id)
  })

  scenario('deletes a subject softly, then for good', async ({ call, must, register }) => {
    const { id } = await register(first)
    await register(second)
    await register(first, '~2')
    await must('PUT /config/~', { compatibility: 'FULL' })
    await call('DELETE /subjects/~?permanent=true').fails(40405)
    await call('DELETE /subjects/~').is([1, 2])
    await call('DELETE /subjects/~').fails(40404)
    await call('GET /subjects/~/versions').fails(40401)
    await call('GET /subjects?subjectPrefix=~').is(['~2'])
    await call('GET /subjects?subjectPrefix=~&deleted=true').is(['~', '~2'])
    await call('GET /subjects?subjectPrefix=~&deletedOnly=true').is(['~'])
    await call('DELETE /subjects/~?permanent=true').is([1, 2])
    await call('GET /config/~').fails(40408)
    await call(`GET /schemas/ids/${id}/subjects?deleted=true`).is(['~2'])
    await call('POST /subjects/~/versions', third).has({ version: 1 })
  })

  scenario(
    'counts deleted versions, but does not compare with them',
    async ({ call, register }) => {
      const { id } = await register(first)
      await call('DELETE /subjects/~').is([1])
      await call('POST /subjects/~/versions', { schema: '"int"' }).has({ version: 2 })
      await call('DELETE /subjects/~').is([2])
      await call('POST /subjects/~/versions', first).has({ id, version: 3 })
      await call('GET /subjects/~/versions').is([3])
    },
  )
}

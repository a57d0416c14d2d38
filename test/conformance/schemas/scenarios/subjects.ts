// Subjects, versions and ids: registering, finding, listing and deleting them.

import { expect } from 'vitest'
import { mediaType, optional, record } from '../../../support/schemas/rest.ts'
import type { Scenario } from '../../../support/schemas/scene.ts'

export const first = record('~', 'a')
export const second = record('~', 'a', optional('b'))
export const third = record('~', 'a', optional('c'))

export function subjects(scenario: Scenario): void {
  scenario('describes itself', async ({ ask }) => {
    await ask('GET /').is({})
    await ask('GET /schemas/types').is(expect.arrayContaining(['AVRO', 'JSON', 'PROTOBUF']))
    await ask('GET /v1/metadata/id').has({
      scope: { clusters: { 'kafka-cluster': expect.any(String) } },
    })
    await ask('GET /config').has({ compatibilityLevel: 'BACKWARD' })
    await ask('GET /mode').is({ mode: 'READWRITE' })
    await ask('GET /nothing').fails(404)
  })

  scenario('finds a schema by version, id, guid and text', async ({ ask, register }) => {
    await register(first)
    const { id, guid } = await register(second)
    const fields = { guid, schemaType: 'AVRO', ...second, ts: expect.any(Number), deleted: false }
    const found = { subject: '~', version: 2, id, ...fields }
    for (const version of [2, 'latest', -1])
      await ask(`GET /subjects/~/versions/${version}`).has(found)
    await ask('POST /subjects/~', second).has(found)
    await ask(`GET /schemas/ids/${id}?subject=~`).is({ subject: '~', version: 2, ...fields })
    await ask(`GET /schemas/ids/${id}?subject=&fetchMaxId=true`).has({ maxId: id })
    await ask(`GET /schemas/guids/${guid}`).is(fields)
    expect(await ask(`GET /schemas/ids/${id}/schema`).text()).toBe(second.schema)
    expect(await ask('GET /subjects/~/versions/1/schema').text()).toBe(first.schema)
  })

  scenario('gives a schema one id, and one version in each subject', async ({ ask, register }) => {
    const { id, guid } = await register(first)
    await register(second)
    const padded = { ...first, schemaType: 'AVRO', references: [], metadata: null, ruleSet: null }
    await ask('POST /subjects/~/versions?normalize=False', padded).has({ id })
    await ask('POST /subjects/~2/versions/', first).has({ id, guid, version: 1 })
    await ask('GET /subjects/~/versions').is([1, 2])
    await ask(`GET /schemas/ids/${id}/subjects`).is(['~', '~2'])
    await ask(`GET /schemas/ids/${id}/versions`).is(
      ['~', '~2'].map((subject) => ({ subject, version: 1 })),
    )
  })

  scenario('makes an earlier schema the latest again', async ({ ask, register }) => {
    const { id } = await register(first)
    await register(second)
    const numbered = (version: number) => ({
      version,
      metadata: { properties: { 'confluent:version': String(version) } },
    })
    const back = await register({ ...first, version: -1 })
    expect(back.id).not.toBe(id)
    await ask('GET /subjects/~/versions/latest').has({ ...first, ...numbered(3) })
    await ask('POST /subjects/~/versions', { ...first, version: -1 }).has({ id: back.id })
    await ask('POST /subjects/~/versions', second).has({ version: 2 })
    await ask('POST /subjects/~/versions', third).has(numbered(4))
    await ask('POST /subjects/~/versions', { ...third, metadata: {} }).has(numbered(4))
    const { metadata } = numbered(5)
    for (const _ of [1, 2])
      await ask('POST /subjects/~/versions', { ...second, metadata }).has(numbered(5))
  })

  scenario('orders registrations that arrive together', async ({ ask, register }) => {
    const bodies = [first, second, third]
    const all = await Promise.all([...bodies, ...bodies].map((body) => register(body)))
    const ids = all.map(({ id }) => id)
    expect(ids.slice(3)).toEqual([...new Set(ids)])
    await ask('GET /subjects/~/versions').is([1, 2, 3])
  })

  scenario('says what is missing or invalid', async ({ ask, register }) => {
    await ask('GET /subjects/~/versions').fails(40401)
    await ask('GET /subjects/~/versions/latest').fails(40401)
    await ask('POST /subjects/~', first).fails(40401)
    await ask('DELETE /subjects/~').fails(40401)
    await register(first)
    await ask('GET /subjects/~/versions/2').fails(40402)
    await ask('DELETE /subjects/~/versions/2').fails(40402)
    await ask('POST /subjects/~', second).fails(40403)
    await ask('GET /schemas/ids/2000000000').fails(40403)
    await ask('GET /schemas/guids/00000000-0000-0000-0000-000000000000').fails(40403)
    for (const version of [0, -2, 'first', 2 ** 31])
      await ask(`GET /subjects/~/versions/${version}`).fails(42202)
    for (const schemaType of ['AVRO', 'JSON', 'PROTOBUF', 'XML']) {
      await ask('POST /subjects/~2/versions', { schemaType, schema: '{"type":7}' }).fails(42201)
    }
    await ask('POST /subjects/~2/versions', {}).fails(42201)
    await ask('POST /subjects/~%00/versions', first).fails(42208)
    await ask('GET /subjects?subjectPrefix=~&deleted=true').is(['~'])
  })

  scenario('takes any text as a subject', async ({ ask, register }) => {
    for (const subject of ['~/a/b.proto', '~ +%2F?#', '~:ü😀', '__proto__']) {
      await register(first, subject)
      await ask(`GET /subjects/${encodeURIComponent(subject)}/versions/1`).has({ subject })
    }
  })

  scenario('lists in pages', async ({ ask, register }) => {
    for (const subject of ['~c', '~a', '~b']) await register(first, subject)
    await register(second, '~a')
    await ask('GET /subjects?subjectPrefix=~&offset=0&limit=-1').is(['~a', '~b', '~c'])
    await ask('GET /subjects?subjectPrefix=~&offset=1&limit=1').is(['~b'])
    await ask('GET /subjects/~a/versions?offset=1').is([2])
    await ask('GET /schemas?subjectPrefix=~&offset=1&limit=2').has([second, { subject: '~b' }])
    await ask('GET /schemas?subjectPrefix=~&latestOnly=true').has([second, first, first])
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
  scenario('deletes a version softly, then for good', async ({ ask, register }) => {
    await register(first)
    const { id, guid } = await register(second)
    await ask('DELETE /subjects/~/versions/2?permanent=true').fails(40407)
    await ask('DELETE /subjects/~/versions/latest').is(2)
    await ask('DELETE /subjects/~/versions/2').fails(40406)
    await ask('GET /subjects/~/versions/latest').has({ version: 1 })
    await ask('GET /subjects/~/versions/2').fails(40402)
    await ask('GET /subjects/~/versions/2?deleted=true').has(second)
    await ask('GET /subjects/~/versions?deleted=true').is([1, 2])
    await ask('GET /subjects/~/versions?deletedOnly=true').is([2])
    await ask('GET /subjects/~/versions?deleted=true&deletedAsNegative=true').is([1, -2])
    await ask('POST /subjects/~', second).fails(40403)
    await ask('POST /subjects/~?deleted=true', second).has({ id })
    await ask(`GET /schemas/ids/${id}`).has(second)
    await ask(`GET /schemas/ids/${id}/versions`).is([])
    await ask('DELETE /subjects/~/versions/2?permanent=true').is(2)
    await ask(`GET /schemas/ids/${id}`).fails(40403)
    await ask(`GET /schemas/guids/${guid}`).fails(40403)
    expect((await register(third)).id).toBeGreaterThan(id)
  })

  scenario('deletes a subject softly, then for good', async ({ ask, must, register }) => {
    const { id } = await register(first)
    await register(second)
    await register(first, '~2')
    await must('PUT /config/~', { compatibility: 'FULL' })
    await ask('DELETE /subjects/~?permanent=true').fails(40405)
    await ask('DELETE /subjects/~').is([1, 2])
    await ask('DELETE /subjects/~').fails(40404)
    await ask('GET /subjects/~/versions').fails(40401)
    await ask('GET /subjects?subjectPrefix=~').is(['~2'])
    await ask('GET /subjects?subjectPrefix=~&deleted=true').is(['~', '~2'])
    await ask('GET /subjects?subjectPrefix=~&deletedOnly=true').is(['~'])
    await ask('DELETE /subjects/~?permanent=true').is([1, 2])
    await ask('GET /config/~').fails(40408)
    await ask(`GET /schemas/ids/${id}/subjects?deleted=true`).is(['~2'])
    await ask('POST /subjects/~/versions', third).has({ version: 1 })
  })

  scenario('counts deleted versions, but does not compare with them', async ({ ask, register }) => {
    const { id } = await register(first)
    await ask('DELETE /subjects/~').is([1])
    await ask('POST /subjects/~/versions', { schema: '"int"' }).has({ version: 2 })
    await ask('DELETE /subjects/~').is([2])
    await ask('POST /subjects/~/versions', first).has({ id, version: 3 })
    await ask('GET /subjects/~/versions').is([3])
  })
}

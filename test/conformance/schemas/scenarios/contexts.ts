// What moving between registries needs: modes and contexts.

import { expect } from 'vitest'
import { record } from '../../../support/schemas/rest.ts'
import type { Scenario } from '../../../support/schemas/scene.ts'
import { first, second, third } from './subjects.ts'

export function modes(scenario: Scenario): void {
  scenario('changes nothing that is read-only', async ({ call, must, register }) => {
    await register(first)
    await call('PUT /mode', { mode: 'ASLEEP' }).fails(42204)
    await call('PUT /mode', { mode: 'READONLY' }).is({ mode: 'READONLY' })
    await call('GET /mode/~').fails(40409)
    await call('GET /mode/~?defaultToGlobal=true').is({ mode: 'READONLY' })
    await call('POST /subjects/~/versions', second).fails(42205)
    await call('DELETE /subjects/~').fails(42205)
    await call('DELETE /subjects/~/versions/1').fails(42205)
    await call('PUT /config/~', { compatibility: 'NONE' }).fails(42205)
    await call('POST /subjects/~', first).has({ version: 1 })
    await call('PUT /mode/~', { mode: 'READWRITE' }).is({ mode: 'READWRITE' })
    await call('POST /subjects/~/versions', second).has({ version: 2 })
    await call('DELETE /mode/~').is({ mode: 'READWRITE' })
    await call('POST /subjects/~/versions', third).fails(42205)
    await must('PUT /mode', { mode: 'READWRITE' })
  })

  scenario(
    'imports ids and versions, and continues above them',
    async ({ call, must, register }) => {
      const id = (await register(first)).id + 1_000
      const imported = { ...record('~', 'incompatible'), id, version: 7 }
      await call('POST /subjects/~/versions', { ...second, id, version: 2 }).fails(42205)
      await call('PUT /mode/~', { mode: 'IMPORT' }).fails(42205)
      await must('PUT /mode/~?force=true', { mode: 'IMPORT' })
      await register(imported)
      await call('POST /subjects/~/versions', imported).has({ id })
      await call('POST /subjects/~/versions', { ...second, id, version: 8 }).fails(42205)
      await register({ ...second, id: id - 1, version: 5 })
      await call('GET /subjects/~/versions').is([1, 5, 7])
      await call('GET /subjects/~/versions/latest').has(imported)
      await must('DELETE /mode/~')
      await call('POST /subjects/~/versions', record('~')).has({ id: id + 1, version: 8 })
    },
  )
}

export function contexts(scenario: Scenario): void {
  scenario('gives each context its own subjects and ids', async ({ call, register }) => {
    await register(first, ':.:~')
    await call('POST /subjects/:.~a:~/versions', second).has({ id: 1, version: 1 })
    await call('POST /contexts/.~b/subjects/~/versions', third).has({ id: 1, version: 1 })
    await call('GET /contexts').is(expect.arrayContaining(['.', '.~a', '.~b']))
    await call('GET /subjects/~/versions/1').has({ subject: '~', ...first })
    await call('GET /subjects/:.~b:~/versions/1').has({ subject: ':.~b:~', ...third })
    await call('GET /schemas/ids/1?subject=:.~a:').has(second)
    await call('GET /contexts/.~b/schemas/ids/1?subject=~').has(third)
    await call('GET /subjects?subjectPrefix=:.~a:').is([':.~a:~'])
    await call('GET /contexts/.~b/subjects').is([':.~b:~'])
    await call('GET /subjects?subjectPrefix=:*:').is(expect.arrayContaining(['~', ':.~a:~']))
  })

  scenario('finds an id in the context that has the subject', async ({ call, register }) => {
    await register(first, '~other')
    await register(second, ':.~:~')
    await call('GET /schemas/ids/1?subject=~').has(second)
  })

  scenario('finds subjects and references in their context', async ({ call, register }) => {
    const referring = (subject: string) => ({ references: [{ name: '~', subject, version: 1 }] })
    const whole = { schema: '["null","~"]', ...referring('~part') }
    await register(third, ':.~a:~part')
    await register(first, ':.~b:~part')
    const { id, guid } = await register(whole, ':.~b:~')
    const exact = referring(':.~b:~part')
    for (const path of [
      `schemas/ids/${id}?subject=~`,
      `schemas/guids/${guid}`,
      'subjects/~/versions/1',
    ]) {
      await call(`GET /${path}`).has(exact)
      await call(`GET /contexts/.~b/${path}`).has(whole)
    }
    await call('GET /subjects/:.~b:~/versions/1?referenceFormat=qualified').has(exact)
    await call('POST /subjects/~', whole).has({ id })
    await call('POST /subjects/~part', first).has({ subject: ':.~b:~part' })
    await call('POST /subjects/~part', second).fails(40401)
    await call('GET /subjects/:.:~part/versions/1').fails(40401)
    await register(second, '~part')
    await call('GET /subjects/~part/versions/1').has(second)
    await call('POST /subjects/~part', first).fails(40403)
  })

  scenario(
    'has configs, modes and references within a context',
    async ({ call, must, register }) => {
      await must('PUT /mode/:.~:', { mode: 'IMPORT' })
      await register({ ...first, id: 5, version: 1 }, ':.~:part')
      await must('PUT /mode/:.~:', { mode: 'READWRITE' })
      await must('PUT /config/:.~:', { compatibility: 'NONE' })
      await call('GET /config').has({ compatibilityLevel: 'BACKWARD' })
      await register({ schema: '"int"' }, ':.~:whole')
      const references = [{ name: '~', subject: 'part', version: 1 }]
      await register({ schema: '["null","~"]', references }, ':.~:whole')
      await call('GET /subjects/:.~:part/versions/1/referencedby').is([7])
    },
  )
}

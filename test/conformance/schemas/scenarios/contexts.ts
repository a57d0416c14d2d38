// What moving between registries needs: modes and contexts.

import { expect } from 'vitest'
import { record } from '../../../support/schemas/rest.ts'
import type { Scenario } from '../../../support/schemas/scene.ts'
import { first, second, third } from './subjects.ts'

export function modes(scenario: Scenario): void {
  scenario('changes nothing that is read-only', async ({ ask, must, register }) => {
    await register(first)
    await ask('PUT /mode', { mode: 'ASLEEP' }).fails(42204)
    await ask('PUT /mode', { mode: 'READONLY' }).is({ mode: 'READONLY' })
    await ask('GET /mode/~').fails(40409)
    await ask('GET /mode/~?defaultToGlobal=true').is({ mode: 'READONLY' })
    await ask('POST /subjects/~/versions', second).fails(42205)
    await ask('DELETE /subjects/~').fails(42205)
    await ask('DELETE /subjects/~/versions/1').fails(42205)
    await ask('PUT /config/~', { compatibility: 'NONE' }).fails(42205)
    await ask('POST /subjects/~', first).has({ version: 1 })
    await ask('PUT /mode/~', { mode: 'READWRITE' }).is({ mode: 'READWRITE' })
    await ask('POST /subjects/~/versions', second).has({ version: 2 })
    await ask('DELETE /mode/~').is({ mode: 'READWRITE' })
    await ask('POST /subjects/~/versions', third).fails(42205)
    await must('PUT /mode', { mode: 'READWRITE' })
  })

  scenario(
    'imports ids and versions, and continues above them',
    async ({ ask, must, register }) => {
      const id = (await register(first)).id + 1_000
      const imported = { ...record('~', 'incompatible'), id, version: 7 }
      await ask('POST /subjects/~/versions', { ...second, id, version: 2 }).fails(42205)
      await ask('PUT /mode/~', { mode: 'IMPORT' }).fails(42205)
      await must('PUT /mode/~?force=true', { mode: 'IMPORT' })
      await register(imported)
      await ask('POST /subjects/~/versions', imported).has({ id })
      await ask('POST /subjects/~/versions', { ...second, id, version: 8 }).fails(42205)
      await register({ ...second, id: id - 1, version: 5 })
      await ask('GET /subjects/~/versions').is([1, 5, 7])
      await ask('GET /subjects/~/versions/latest').has(imported)
      await must('DELETE /mode/~')
      await ask('POST /subjects/~/versions', record('~')).has({ id: id + 1, version: 8 })
    },
  )
}

export function contexts(scenario: Scenario): void {
  scenario('gives each context its own subjects and ids', async ({ ask, register }) => {
    await register(first, ':.:~')
    await ask('POST /subjects/:.~a:~/versions', second).has({ id: 1, version: 1 })
    await ask('POST /contexts/.~b/subjects/~/versions', third).has({ id: 1, version: 1 })
    await ask('GET /contexts').is(expect.arrayContaining(['.', '.~a', '.~b']))
    await ask('GET /subjects/~/versions/1').has({ subject: '~', ...first })
    await ask('GET /subjects/:.~b:~/versions/1').has({ subject: ':.~b:~', ...third })
    await ask('GET /schemas/ids/1?subject=:.~a:').has(second)
    await ask('GET /contexts/.~b/schemas/ids/1?subject=~').has(third)
    await ask('GET /subjects?subjectPrefix=:.~a:').is([':.~a:~'])
    await ask('GET /contexts/.~b/subjects').is([':.~b:~'])
    await ask('GET /subjects?subjectPrefix=:*:').is(expect.arrayContaining(['~', ':.~a:~']))
  })

  scenario('finds an id in the context that has the subject', async ({ ask, register }) => {
    await register(first, '~other')
    await register(second, ':.~:~')
    await ask('GET /schemas/ids/1?subject=~').has(second)
  })

  scenario('finds subjects and references in their context', async ({ ask, register }) => {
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
      await ask(`GET /${path}`).has(exact)
      await ask(`GET /contexts/.~b/${path}`).has(whole)
    }
    await ask('GET /subjects/:.~b:~/versions/1?referenceFormat=qualified').has(exact)
    await ask('POST /subjects/~', whole).has({ id })
    await ask('POST /subjects/~part', first).has({ subject: ':.~b:~part' })
    await ask('POST /subjects/~part', second).fails(40401)
    await ask('GET /subjects/:.:~part/versions/1').fails(40401)
    await register(second, '~part')
    await ask('GET /subjects/~part/versions/1').has(second)
    await ask('POST /subjects/~part', first).fails(40403)
  })

  scenario(
    'has configs, modes and references within a context',
    async ({ ask, must, register }) => {
      await must('PUT /mode/:.~:', { mode: 'IMPORT' })
      await register({ ...first, id: 5, version: 1 }, ':.~:part')
      await must('PUT /mode/:.~:', { mode: 'READWRITE' })
      await must('PUT /config/:.~:', { compatibility: 'NONE' })
      await ask('GET /config').has({ compatibilityLevel: 'BACKWARD' })
      await register({ schema: '"int"' }, ':.~:whole')
      const references = [{ name: '~', subject: 'part', version: 1 }]
      await register({ schema: '["null","~"]', references }, ':.~:whole')
      await ask('GET /subjects/:.~:part/versions/1/referencedby').is([7])
    },
  )
}

// Levels of compatibility, and the other configs: aliases, metadata and rules.

import { expect } from 'vitest'
import { optional, record } from '../../../support/schemas/rest.ts'
import type { Scenario } from '../../../support/schemas/scene.ts'
import { first, second, third } from './subjects.ts'

const breaking = record('~', 'a', 'price')

export function compatibility(scenario: Scenario): void {
  const history = [record('~', 'a', 'b'), record('~', 'a', optional('b'), optional('c'))]
  // Each is named by the direction that it breaks, with the latest version or only the older one.
  const changes = {
    backward: record('~', 'a', 'b', 'd'),
    olderBackward: record('~', 'a', 'b', 'c'),
    forward: record('~', 'b'),
    olderForward: record('~', 'a'),
    nothing: record('~', 'a', 'b', optional('d')),
  }
  const refused: Record<string, string[]> = {
    NONE: [],
    BACKWARD: ['backward'],
    BACKWARD_TRANSITIVE: ['backward', 'olderBackward'],
    FORWARD: ['forward'],
    FORWARD_TRANSITIVE: ['forward', 'olderForward'],
    FULL: ['backward', 'forward'],
    FULL_TRANSITIVE: ['backward', 'olderBackward', 'forward', 'olderForward'],
  }
  for (const [level, names] of Object.entries(refused)) {
    scenario(`holds a subject to ${level}`, async ({ call, register }) => {
      await call('PUT /config/~', { compatibility: level }).is({ compatibility: level })
      for (const body of history) await register(body)
      for (const [name, body] of Object.entries(changes)) {
        const isRefused = names.includes(name)
        await call('POST /compatibility/subjects/~/versions', body).has({
          is_compatible: !isRefused,
        })
        if (isRefused) await call('POST /subjects/~/versions', body).fails(40901)
      }
      await call('POST /subjects/~/versions', changes.nothing).has({ version: 3 })
    })
  }

  scenario('compares with one version, and names the field', async ({ call, register }) => {
    const check = (version: string) =>
      call(`POST /compatibility/subjects/~/versions${version}`, breaking)
    await check('').has({ is_compatible: true })
    await register(first)
    await register(record('~', 'a', optional('price')))
    await check('/latest').has({ is_compatible: true })
    const messages = expect.arrayContaining([expect.stringContaining('price')])
    await check('/1?verbose=true').is({ is_compatible: false, messages })
    await check('/3').fails(40402)
    await call('POST /subjects/~/versions', { schemaType: 'JSON', schema: '{}' }).fails(40901)
  })

  scenario('returns a known schema that would be refused now', async ({ call, register }) => {
    const { id } = await register(breaking)
    await register(first)
    await call('POST /subjects/~/versions', breaking).has({ id })
  })

  scenario('compares only within a compatibility group', async ({ call, must, register }) => {
    const of = (major: string, body: object) => ({ ...body, metadata: { properties: { major } } })
    await must('PUT /config/~', { compatibilityGroup: 'major' })
    await register(of('1', first))
    await register(of('1', second))
    await call('POST /subjects/~/versions', of('1', breaking)).fails(40901)
    await register(of('2', breaking))
    await call('GET /subjects/~/metadata?key=major&value=1').has({ version: 2 })
    await call('GET /subjects/~/metadata?key=major&value=3').fails(40403)
  })
}

export function configs(scenario: Scenario): void {
  scenario("prefers a subject's config to the global one", async ({ call, must, register }) => {
    await register(first)
    await call('PUT /config', { compatibility: 'SIDEWAYS' }).fails(42203)
    await call('PUT /config', { compatibility: 'NONE' }).is({ compatibility: 'NONE' })
    await call('GET /config/~').fails(40408)
    await call('GET /config/~?defaultToGlobal=true').has({ compatibilityLevel: 'NONE' })
    await must('PUT /config/~', { compatibility: 'FULL' })
    await must('PUT /config/~', { normalize: true })
    await call('GET /config/~').is({ compatibilityLevel: 'FULL', normalize: true })
    await call('POST /subjects/~/versions', breaking).fails(40901)
    await call('DELETE /config/~').has({ compatibilityLevel: 'FULL' })
    await call('POST /subjects/~/versions', breaking).has({ version: 2 })
    await call('DELETE /config').has({ compatibilityLevel: 'NONE' })
    await call('GET /config').has({ compatibilityLevel: 'BACKWARD' })
  })

  scenario('follows an alias', async ({ call, must, register }) => {
    const { id } = await register(first)
    await must('PUT /config/~alias', { alias: '~' })
    await call('GET /subjects/~alias/versions/1').has({ id })
    await call(`GET /schemas/ids/${id}?subject=~alias`).has(first)
    await register(second, '~alias')
    await call('GET /subjects/~/versions').is([1, 2])
  })

  scenario('keeps metadata and rules, also for the next version', async ({ call, register }) => {
    const rule = { name: 'positive', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', expr: 'a > 0' }
    const contract = {
      metadata: { tags: { '**.a': ['PII'] }, properties: { owner: 'sales' } },
      ruleSet: { domainRules: [rule] },
    }
    const plain = await register(first)
    const { id, guid } = await register({ ...first, ...contract })
    expect(guid).not.toBe(plain.guid)
    await call(`GET /schemas/ids/${id}`).has(contract)
    const next = await register(second)
    await call('GET /subjects/~/versions/3').has(contract)
    // Serializers send only the text.
    await call('POST /subjects/~/versions', second).has({ id: next.id })
    await call('POST /subjects/~', second).has({ id: next.id })
    await register({ metadata: { properties: { owner: 'billing' } } })
    await call('GET /subjects/~/versions/4').has(second)
  })

  scenario('refuses rules that clients cannot run', async ({ call, register }) => {
    const rule = { name: 'a', type: 'CEL' }
    const changes = [
      { name: null },
      { name: 'two words' },
      { type: null },
      { kind: 'CHECK' },
      { mode: 'UPGRADE' },
      { mode: 'WRITE', onFailure: 'NONE,DLQ' },
      { expr: {} },
      { tags: 'PII' },
      { params: { a: [] } },
    ]
    for (const ruleSet of [
      ...changes.map((change) => ({ domainRules: [{ ...rule, ...change }] })),
      { domainRules: [rule], encodingRules: [rule] },
      { migrationRules: [rule] },
      { domainRules: rule },
      { enableAt: 'HOME' },
    ]) {
      await call('POST /subjects/~/versions', { ...first, ruleSet }).fails(42210)
      await call('PUT /config/~', { overrideRuleSet: ruleSet }).fails(42210)
    }
    const migrationRules = [{ ...rule, name: 'b', mode: 'UPDOWN', onFailure: 'NONE,DLQ' }]
    await register({ ...first, ruleSet: { domainRules: [rule], migrationRules } })
  })

  scenario('merges default and overriding metadata', async ({ call, must, register }) => {
    await must('PUT /config/~', {
      defaultMetadata: { properties: { a: 'default', b: 'default' } },
      overrideMetadata: { properties: { c: 'override' } },
    })
    await register({ ...third, metadata: { properties: { b: 'own', c: 'own' } } })
    const properties = { a: 'default', b: 'own', c: 'override' }
    await call('GET /subjects/~/versions/1').has({ metadata: { properties } })
  })
}

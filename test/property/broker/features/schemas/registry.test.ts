// For any history of registrations and deletions, with restarts after any compaction, the registry
// has the versions of a plain list, and never gives an id to a second schema.

import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { avroSchema, RegistryDriver } from '../../../../support/registry-driver.ts'

const subjects = [':.c:a', 'a', 'b']
const step = fc.record({
  kind: fc.constantFrom('register', 'register', 'deleteVersion', 'deleteSubject', 'restart'),
  subject: fc.constantFrom(...subjects),
  number: fc.integer({ min: 1, max: 3 }),
  permanent: fc.boolean(),
})

type Row = { subject: string; version: number; id: number; schema: string; deleted: boolean }

it('agrees with a model through restarts and compaction', async () => {
  const property = fc.property(fc.array(step, { minLength: 60, maxLength: 80 }), async (steps) => {
    const registry = new RegistryDriver()
    const ever: Row[] = []
    let rows: Row[] = []
    for (const { kind, subject, number, permanent } of steps) {
      const own = rows.filter((row) => row.subject === subject)
      if (kind === 'restart') registry.restart(Math.ceil(registry.log.length / number))
      else if (kind === 'register') {
        const { schema } = avroSchema(number)
        await registry.register(subject, { schema })
        if (own.some((row) => row.schema === schema && !row.deleted)) continue
        const isNear = (row: Row) => row.subject.includes(':') === subject.includes(':')
        const unused = Math.max(0, ...ever.filter(isNear).map((row) => row.id)) + 1
        const id = rows.filter(isNear).find((row) => row.schema === schema)?.id ?? unused
        const added = {
          subject,
          version: (own.at(-1)?.version ?? 0) + 1,
          id,
          schema,
          deleted: false,
        }
        for (const list of [rows, ever]) list.push(added)
      } else {
        const named = own.filter((row) => kind === 'deleteSubject' || row.version === number)
        const isValid = named.length > 0 && permanent === named.every((row) => row.deleted)
        const asked = registry.call(kind, { subject, version: number, permanent })
        expect(await asked.then(Boolean, () => false)).toBe(isValid)
        if (isValid && permanent) rows = rows.filter((row) => !named.includes(row))
        else if (isValid) for (const row of named) row.deleted = true
      }
      const listed = await registry.call('listSchemas', { deleted: true })
      expect(listed.map(({ guid: _guid, schemaType: _type, ...row }) => row)).toEqual(
        subjects.flatMap((name) => rows.filter((row) => row.subject === name)),
      )
    }
  })
  await fc.assert(property, { numRuns: 40 })
})

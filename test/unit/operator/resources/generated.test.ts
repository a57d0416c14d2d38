// The files generated from the resource definitions are current, and small enough to apply.

import { existsSync, readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { resourceFiles } from '../../../../scripts/gen-resources.ts'
import { yaml } from '../../../../scripts/yaml.ts'

/** kubectl keeps the object in an annotation, which may be 256 KB; the project allows less. */
const definitionBytesMax = 150_000

describe('the resource files that npm run gen writes', () => {
  it('match the committed files', () => {
    const stale = resourceFiles().filter(
      ({ path, text }) => !existsSync(path) || readFileSync(path, 'utf8') !== text,
    )
    expect(stale.map(({ path }) => path)).toEqual([])
  })

  it('limit the length of no text in a status', () => {
    const statuses = resourceFiles().flatMap(({ text }) => /^ {12}status:\n.*/ms.exec(text) ?? [])
    expect(statuses).toHaveLength(8)
    for (const status of statuses) expect(status).not.toContain('maxLength')
  })

  it('are small enough for kubectl apply', () => {
    for (const { text } of resourceFiles()) {
      expect(Buffer.byteLength(text)).toBeLessThan(definitionBytesMax)
    }
  })
})

describe('YAML', () => {
  it('uses block style, and quotes ambiguous strings', () => {
    const value = { a: [{ b: 'no', c: [1, 'x: y'] }, []], d: {}, '*': true, e: 'plain.text/v1' }
    expect(yaml(value)).toBe(`a:
  - b: "no"
    c:
      - 1
      - "x: y"
  - []
d: {}
"*": true
e: plain.text/v1
`)
  })
})

it('RESOURCES.md describes every field', () => {
  const rows = readFileSync('docs/reference/RESOURCES.md', 'utf8').match(/^\| `.*$/gm) ?? []
  expect(rows.length).toBeGreaterThan(150)
  expect(rows.filter((row) => /\|\s*\|$/.test(row))).toEqual([])
})

// The tables in the docs are accurate: defaults, packages and operator metrics.

import { readFileSync } from 'node:fs'
import { OperatorMetrics } from '@samsa/operator/run/metrics'
import { expect, it } from 'vitest'
import { defaultsOfTopics } from '../../../scripts/gen-configuration.ts'
import { notExplainedOnce } from '../../support/docs/metrics.ts'

/** The cells of all rows that begin with a name. */
function rowsOf(page: string): string[][] {
  const rows = readFileSync(`docs/${page}`, 'utf8').match(/^\| [@`\w].* \|$/gm) ?? []
  const cells = rows.map((row) => row.slice(2, -2).split(' | '))
  return cells.filter(([name]) => name !== 'package')
}

it('CONFIGURATION.md lists the actual topic defaults', () => {
  const inUse = defaultsOfTopics()
  // Keys without effect are listed without a default.
  const rows = rowsOf('reference/CONFIGURATION.md').filter((row) => row.length > 2)
  const told = rows.flatMap(([key = '', value]) => (inUse.has(key) ? [[key, value]] : []))
  expect(told.length).toBeGreaterThan(20)
  expect(told).toEqual(told.map(([key = '']) => [key, inUse.get(key)]))
})

it('internals/dependencies.md has every package once', () => {
  const names = rowsOf('internals/dependencies.md').flatMap(([name = '']) => name.split(', '))
  const { dependencies, devDependencies } = JSON.parse(readFileSync('package.json', 'utf8')) as {
    readonly [kind: string]: Readonly<Record<string, string>>
  }
  expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([])
  const packages = Object.keys({ ...dependencies, ...devDependencies })
  expect(packages.filter((name) => !names.includes(name))).toEqual([])
})

it('METRICS.md explains every metric of the operator, once', async () => {
  const none = () => []
  const sources = { clusters: none, topics: none, users: none, mirrors: none, isLeader: () => true }
  const { registry } = new OperatorMetrics({
    ...sources,
    definitions: none,
    depths: () => new Map(),
  })
  const served = await registry.metrics()
  expect(served).toContain('samsa_operator_leader 1')
  expect(notExplainedOnce(served, 'docs/reference/METRICS.md')).toEqual([])
})

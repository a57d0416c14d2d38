// The dashboard and the rule file are up to date and query only metrics that exist.
// test/conformance/clients/prometheus.test.ts runs the queries.

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { monitoringFiles } from '../../../scripts/gen-dashboard.ts'

const root = join(import.meta.dirname, '../../..')

function sources(folder: string): string {
  const files = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
  const own = files.filter((file) => file.endsWith('.ts') && !file.includes('node_modules'))
  return own.map((file) => readFileSync(join(root, folder, file), 'utf8')).join('\n')
}

const code = sources('broker') + sources('controller') + sources('operator')

function notMeasured(metrics: readonly string[]): string[] {
  return metrics.filter((metric) => {
    const name = metric.replace(/_bucket$/, '')
    // The operator's code names its gauges without their common prefix.
    return !code.includes(`'${name}'`) && !code.includes(`'${name.replace('samsa_operator_', '')}'`)
  })
}

describe('the alerts', () => {
  it('use only metrics that exist', () => {
    const rules = readFileSync(join(root, 'charts/samsa/alerts/samsa.yaml'), 'utf8')
    const metrics = new Set(rules.match(/samsa_\w+/g))
    expect(metrics.size).toBeGreaterThan(8)
    expect(notMeasured([...metrics])).toEqual([])
  })
})

describe('the dashboard', () => {
  it('and the rule file match the committed files', () => {
    for (const { path, text } of monitoringFiles()) expect(readFileSync(path, 'utf8')).toBe(text)
  })

  it('uses only metrics that exist', () => {
    const page = readFileSync(join(root, 'monitoring/grafana-dashboard.json'), 'utf8')
    expect(notMeasured([...new Set(page.match(/(samsa|process)_\w+/g))])).toEqual([])
  })
})

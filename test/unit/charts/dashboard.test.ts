// The dashboard is up to date and queries only metrics that exist.

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { dashboard, dashboardFile, dashboardMetrics } from '../../../scripts/gen-dashboard.ts'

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
  it('matches the committed file', () => {
    expect(readFileSync(dashboardFile, 'utf8')).toBe(dashboard())
  })

  it('uses only metrics that exist', () => {
    expect(notMeasured(dashboardMetrics())).toEqual([])
  })
})

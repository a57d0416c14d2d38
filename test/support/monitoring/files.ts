// Reads the rules and the dashboard that users get, and the Prometheus config of the manual.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { load } from 'js-yaml'
import { repositoryDir } from '../conformance/target.ts'
import { codeBlocksOf } from '../docs/code-blocks.ts'

export type Labels = Readonly<Record<string, string>>

export interface Rule {
  readonly alert?: string
  readonly expr: string
  readonly for?: string
  readonly labels?: Labels
  readonly annotations?: Labels
}

export interface ScrapeConfig {
  readonly job_name: string
  readonly static_configs: readonly { readonly targets: string[]; readonly labels?: Labels }[]
}

export interface PrometheusConfig {
  readonly rule_files: readonly string[]
  readonly scrape_configs: readonly ScrapeConfig[]
}

interface Dashboard {
  readonly panels: readonly {
    readonly title: string
    readonly targets?: readonly { readonly expr: string; readonly legendFormat: string }[]
  }[]
}

export const guide = 'docs/operating/monitoring.md'
export const rulesFile = join(repositoryDir, 'monitoring/prometheus-rules.yaml')

export function rules(): Rule[] {
  const { groups } = load(readFileSync(rulesFile, 'utf8')) as { groups: { rules: Rule[] }[] }
  return groups.flatMap((group) => group.rules)
}

/** The queries as Grafana sends them for a choice of `cluster`; by default that is "All". */
export function dashboardQueries(cluster = '.*') {
  const text = readFileSync(join(repositoryDir, 'monitoring/grafana-dashboard.json'), 'utf8')
  return (JSON.parse(text) as Dashboard).panels.flatMap(({ title, targets = [] }) =>
    targets.map(({ expr, legendFormat }) => ({
      title,
      legend: legendFormat,
      expr: expr.replaceAll('$namespace', '.*').replaceAll('$cluster', cluster),
    })),
  )
}

/** The guide's block of a language, with its files under /keys replaced. */
export function guideBlock(language: 'yaml' | 'properties', keys: Labels): string {
  const block = codeBlocksOf(guide).find((one) => one.language === language)
  if (block === undefined) throw new Error(`${guide} has no ${language} block`)
  return block.text.replaceAll(/\/keys\/([\w.-]+)/g, (path, name: string) => keys[name] ?? path)
}

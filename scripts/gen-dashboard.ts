// Generates the Grafana dashboard from a table of panels, and the files of monitoring/, which have
// the chart's dashboard and alerts for a Prometheus outside Kubernetes. `npm run gen` writes them.

import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { nodeMetric, type Panel, rows } from './dashboard-panels.ts'

const root = dirname(dirname(fileURLToPath(import.meta.url)))
const alertsFile = 'charts/samsa/alerts/samsa.yaml'

export function monitoringFiles(): { path: string; text: string }[] {
  const groups = readFileSync(join(root, alertsFile), 'utf8')
  const rules = `# Made by npm run gen from ${alertsFile}: change it there.\ngroups:\n${groups}`
  return [
    { path: join(root, 'charts/samsa/dashboards/samsa.json'), text: dashboard() },
    { path: join(root, 'monitoring/grafana-dashboard.json'), text: dashboard() },
    { path: join(root, 'monitoring/prometheus-rules.yaml'), text: rules },
  ]
}

function dashboard(): string {
  const panels: object[] = []
  let y = 0
  for (const row of rows) {
    panels.push(rowPanel(row.title, panels.length + 1, y++))
    for (const [index, panel] of row.panels.entries()) {
      const position = { h: 8, w: 12, x: (index % 2) * 12, y: y + Math.floor(index / 2) * 8 }
      panels.push(graph(panel, panels.length + 1, position))
    }
    y += Math.ceil(row.panels.length / 2) * 8
  }
  const page = {
    uid: 'samsa',
    title: 'Samsa',
    tags: ['samsa', 'kafka'],
    schemaVersion: 39,
    refresh: '30s',
    time: { from: 'now-1h', to: 'now' },
    templating: { list: [source(), choice('namespace'), choice('cluster')] },
    panels,
  }
  return `${JSON.stringify(page, undefined, 2)}\n`
}

const datasource = { type: 'prometheus', uid: '${datasource}' }

function source(): object {
  return { name: 'datasource', label: 'Data source', type: 'datasource', query: 'prometheus' }
}

function choice(label: string): object {
  const query = `label_values(${nodeMetric}, ${label})`
  const common = { type: 'query', datasource, refresh: 2, includeAll: true, multi: true }
  // "All" must also match series without the label.
  const all = { allValue: '.*', current: { text: 'All', value: '$__all' } }
  return { name: label, label, query, ...common, ...all }
}

function rowPanel(title: string, id: number, y: number): object {
  return { id, type: 'row', title, collapsed: false, panels: [], gridPos: { h: 1, w: 24, x: 0, y } }
}

function graph({ title, unit, queries }: Panel, id: number, gridPos: object): object {
  const targets = queries.map(([expr, legendFormat], index) => {
    const refId = String.fromCharCode('A'.charCodeAt(0) + index)
    return { refId, expr, legendFormat, datasource }
  })
  const fieldConfig = { defaults: { unit, min: 0 }, overrides: [] }
  return { id, type: 'timeseries', title, datasource, gridPos, fieldConfig, targets }
}

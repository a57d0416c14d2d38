// The alerts and the dashboard in a real Prometheus that scrapes real nodes: with the config of the
// monitoring guide, with the least labels that a config can give, and with those of a PodMonitor.
// prometheus-rules.ts makes every alert fire in simulated time.

import { load } from 'js-yaml'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { BusyCluster } from '../../support/monitoring/busy-cluster.ts'
import {
  dashboardQueries,
  guideBlock,
  type PrometheusConfig,
  rules,
  type ScrapeConfig,
} from '../../support/monitoring/files.ts'
import {
  type OperatorTarget,
  startOperatorTarget,
} from '../../support/monitoring/operator-target.ts'
import { Prometheus } from '../../support/monitoring/prometheus.ts'
import { ruleTests } from './prometheus-rules.ts'

const setups = ['the guide', 'another job without labels', 'a PodMonitor'] as const
type Setup = (typeof setups)[number]
/** The labels that say where a series is from; only `instance` is in all setups. */
const targetLabels = ['namespace', 'cluster', 'pod', 'instance']

const busy = new BusyCluster()
const servers = new Map<Setup, Prometheus>()
let operator: OperatorTarget

const eventually = <T>(read: () => Promise<T>) =>
  expect.poll(read, { timeout: 120_000, interval: 2_000 })

function serverOf(setup: Setup): Prometheus {
  const server = servers.get(setup)
  if (server === undefined) throw new Error(`no Prometheus for ${setup}`)
  return server
}

function configOf(setup: Setup, targets: string[]): PrometheusConfig {
  const config = load(guideBlock('yaml', busy.keys)) as PrometheusConfig
  const jobs = config.scrape_configs.flatMap((job): ScrapeConfig[] => {
    if (setup === 'a PodMonitor') return podMonitorJobs(job, targets)
    if (setup !== 'the guide') return [{ ...job, job_name: 'kafka', static_configs: [{ targets }] }]
    return [{ ...job, static_configs: job.static_configs.map((one) => ({ ...one, targets })) }]
  })
  return { ...config, scrape_configs: jobs }
}

/** The labels that the Prometheus operator gives to the targets of Samsa's two PodMonitors. */
function podMonitorJobs(job: ScrapeConfig, targets: string[]): ScrapeConfig[] {
  const nodes = targets.map((target, id) => ({
    targets: [target],
    labels: { namespace: 'streams', cluster: 'shop', container: 'samsa', pod: `shop-nodes-${id}` },
  }))
  const labels = { namespace: 'samsa-system', container: 'operator', pod: 'samsa-operator-1' }
  return [
    { ...job, job_name: 'streams/shop-kafka', static_configs: nodes },
    {
      job_name: 'samsa-system/samsa-operator',
      static_configs: [{ targets: [operator.address], labels }],
    },
  ]
}

const clusterName = (setup: Setup) => (setup === 'another job without labels' ? 'Samsa' : 'shop')
const nodeName = (setup: Setup, index: number) =>
  setup === 'a PodMonitor' ? `shop-nodes-${index}` : busy.targets[index]
const appliesTo = (setup: Setup, expr: string) =>
  setup === 'a PodMonitor' || !expr.includes('samsa_operator_')

/** The legends that Grafana would show. Only the label `cluster` may be absent. */
async function legendsOf(setup: Setup, { expr, legend }: { expr: string; legend: string }) {
  return (await serverOf(setup).query(expr)).map(({ metric }) =>
    legend
      .replaceAll(/\{\{(\w+)\}\}/g, (_, label: string) => {
        return metric[label] ?? (label === 'cluster' ? '' : 'MISSING')
      })
      .trim(),
  )
}

async function panelLegends(setup: Setup, title: string): Promise<string[]> {
  const queries = dashboardQueries().filter((query) => query.title === title)
  return (await Promise.all(queries.map((query) => legendsOf(setup, query)))).flat().toSorted()
}

async function queriesWithoutNamedSeries(setup: Setup): Promise<string[]> {
  const failed: string[] = []
  for (const query of dashboardQueries(setup === 'a PodMonitor' ? 'shop' : '.*')) {
    if (!appliesTo(setup, query.expr)) continue
    const names = await legendsOf(setup, query)
    const areNamed = names.every((name) => name !== '' && !name.includes('MISSING'))
    if (names.length > 0 && areNamed && new Set(names).size === names.length) continue
    failed.push(`${query.title}: ${query.legend}: [${names.join(', ')}]`)
  }
  return failed
}

/** For each metric of a rule, a selector with all labels that the rule groups or filters by. */
function selectorsOf(expr: string): string[] {
  const grouped = /by \(([^)]*)\)/.exec(expr)?.[1]?.split(', ') ?? []
  return [...expr.matchAll(/(samsa[_:]\w+)(?:\{(\w+)=)?/g)].map(([, metric, filtered]) => {
    const labels = [...grouped, ...(filtered === undefined ? [] : [filtered])]
    const own = labels.filter((label) => !targetLabels.includes(label))
    return `${metric}{${own.map((label) => `${label}!=""`).join(',')}}`
  })
}

async function selectorsWithoutSeries(setup: Setup): Promise<string[]> {
  const selectors = rules()
    .filter(({ expr }) => appliesTo(setup, expr))
    .flatMap(({ expr }) => selectorsOf(expr))
    // Only nodes with several brokers have it: test/integration/cli/node-brokers.test.ts.
    .filter((selector) => !selector.startsWith('samsa_broker_restarts_total'))
  const found = await Promise.all(selectors.map((selector) => serverOf(setup).query(selector)))
  return selectors.filter((_, index) => found[index]?.length === 0)
}

async function summaries(setup: Setup): Promise<(string | undefined)[]> {
  return (await serverOf(setup).alerts()).map(({ annotations }) => annotations['summary'])
}

conformanceSuite('The alert rules in promtool', ['prometheus'], ruleTests)

conformanceSuite('Prometheus', ['prometheus'], () => {
  beforeAll(async () => {
    await busy.start()
    operator = await startOperatorTarget({ namespace: 'streams', name: 'shop' })
    for (const setup of setups) {
      servers.set(setup, await Prometheus.start(configOf(setup, busy.targets)))
    }
  }, 600_000)
  afterAll(async () => {
    for (const server of servers.values()) await server.close()
    operator?.close()
    await busy.close()
  })

  describe.each(setups)('with %s', (setup) => {
    it('returns named, distinct series for each query of the dashboard', async () => {
      await eventually(async () => {
        await busy.sendTraffic()
        return await queriesWithoutNamedSeries(setup)
      }).toEqual([])
    })

    it('has a line for each node, and none that mixes produces with waiting fetches', async () => {
      const nodes = busy.targets.map((_, index) => nodeName(setup, index))
      for (const title of ['Nodes that are up', 'CPU cores in use', 'Connections']) {
        await eventually(() => panelLegends(setup, title)).toEqual(nodes)
      }
      expect(await panelLegends(setup, 'Produce latency, p99')).toEqual(['Produce'])
      const others = await panelLegends(setup, 'Latency of other requests, p99')
      expect(others).toContain('Metadata')
      expect(others).not.toContain('Fetch')
    })

    it('has each metric and label that a rule uses', async () => {
      await eventually(() => selectorsWithoutSeries(setup)).toEqual([])
      await eventually(() => serverOf(setup).unhealthyRules()).toEqual([])
    })

    it('has no alert for a healthy cluster', async () => {
      await eventually(() => summaries(setup)).toEqual([])
    })
  })

  /** Waits for an alert in all setups. */
  async function alerted(summary: (setup: Setup) => string): Promise<void> {
    for (const setup of setups) await eventually(() => summaries(setup)).toContain(summary(setup))
  }

  it('alerts when one node is killed', async () => {
    await busy.nodes.node(3).kill9()
    await alerted((setup) => `Node ${nodeName(setup, 2)} is down`)
    await alerted((setup) => `A broker of ${clusterName(setup)} is down or unreachable`)
    await alerted((setup) => `A controller of ${clusterName(setup)} is down or is not scraped`)
  })

  it('alerts when two of three nodes are killed', async () => {
    await busy.nodes.node(2).kill9()
    await alerted((setup) => `Half or more of the controllers of ${clusterName(setup)} are down`)
  })

  it('alerts when all nodes are killed', async () => {
    await busy.nodes.kill9()
    await alerted((setup) => `All nodes of ${clusterName(setup)} are down`)
  })

  it('alerts when the targets vanish, unless the cluster is hibernated', async () => {
    for (const setup of setups) await serverOf(setup).reload(configOf(setup, []))
    await alerted((setup) => `All nodes of ${clusterName(setup)} have disappeared from Prometheus`)
    await alerted(() => 'Prometheus has no Samsa node among its targets')
    operator.hibernate()
    await eventually(() => summaries('a PodMonitor')).toEqual([])
  })
})

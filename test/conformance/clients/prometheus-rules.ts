// Makes each alert fire in promtool's simulated time: not before its `for`, and with a summary that
// names the cluster or node under each set of target labels. Part of prometheus.test.ts.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { run } from '../../support/conformance/processes.ts'
import { prometheusDir, repositoryDir } from '../../support/conformance/target.ts'
import { guide, type Labels, type Rule, rules, rulesFile } from '../../support/monitoring/files.ts'

/** A value for each minute, in promtool's notation. */
type Series = readonly [metric: string, values: string, labels?: Labels]

/** All troubles begin in this minute. */
const startMinute = 5
const becomes = (value: number, before = 0) => `${before}x4 ${value}x60`
const stays = (value: number) => `${value}x65`
const rises = '0x4 20000+20000x60'
const vanishes = (value: number) => `${value}x4 stale`

const nearLimit = (prefix: string, labels: Labels = {}): Series[] => [
  [`${prefix}_bytes`, becomes(81, 80), labels],
  [`${prefix}_limit_bytes`, stays(100), labels],
]
const backupLag = (part: string): Series[] => [
  ['samsa_backup_lag_seconds', becomes(601), { part }],
  ['samsa_backup_lag_seconds', stays(600), { part: 'limit' }],
]
const positive = (metric: string, labels: Labels = {}): Series[] => [[metric, becomes(1), labels]]

const troubles: Readonly<Record<string, readonly Series[]>> = {
  SamsaNodeDown: [['up', becomes(0, 1)]],
  SamsaClusterDown: [['up', becomes(0, 1)]],
  SamsaClusterMissing: [['up', vanishes(1)]],
  SamsaNotMonitored: [['up', vanishes(1)]],
  SamsaControllerMissing: [
    ['samsa_controller_voter_count', stays(3)],
    ['samsa_controller_voter_count', stays(3), { instance: 'second' }],
    ['samsa_controller_voter_count', vanishes(3), { instance: 'third' }],
  ],
  SamsaQuorumLost: [
    ['samsa_controller_voter_count', stays(3)],
    ['samsa_controller_voter_count', vanishes(3), { instance: 'second' }],
  ],
  SamsaPartitionsOffline: positive('samsa_offline_partitions_count'),
  SamsaUnderMinIsr: positive('samsa_under_min_isr_partitions'),
  SamsaUnderReplicated: positive('samsa_under_replicated_partitions'),
  SamsaLogDirectoryFull: positive('samsa_log_directory_full'),
  SamsaStrayLogs: positive('samsa_stray_logs'),
  SamsaMirrorNotFollowing: positive('samsa_mirror_problems', { mirror: 'old' }),
  SamsaMirrorBehind: [['samsa_mirror_lag_records', becomes(100_001), { mirror: 'old' }]],
  SamsaTableFailing: positive('samsa_table_failing', { topic: 'orders' }),
  SamsaTableBehind: [['samsa_table_lag_seconds', becomes(901, 900), { topic: 'orders' }]],
  SamsaTableSkippedOffsets: positive('samsa_table_skipped_offsets_total', { topic: 'orders' }),
  SamsaBucketFailing: positive('samsa_remote_problems'),
  SamsaUploadsBehind: backupLag('records'),
  SamsaBackupBehind: backupLag('metadata'),
  SamsaNoActiveController: [['samsa_active_controller_count', becomes(0, 1)]],
  SamsaBrokerFenced: positive('samsa_fenced_broker_count'),
  SamsaBrokerRestarts: positive('samsa_broker_restarts_total'),
  SamsaDamagedRecords: positive('samsa_corrupt_at_rest_total'),
  SamsaLogsNotCleaned: positive('samsa_log_cleaner_uncleanable_partitions'),
  SamsaConsumerLag: [['samsa_group_lag_records', rises, { group: 'billing', topic: 'orders' }]],
  SamsaStateMemoryHigh: nearLimit('samsa_state_memory', { kind: 'members' }),
  SamsaStateMemoryFull: positive('samsa_state_memory_refusals_total', { kind: 'members' }),
  SamsaQueueGrowing: [['samsa_queue_messages_ready', rises, { vhost: '/', queue: 'invoices' }]],
  SamsaQueuesNotDelivering: positive('samsa_queue_partitions_waiting'),
  SamsaQueueMemoryHigh: nearLimit('samsa_queue_memory'),
  SamsaMqttTopicMissing: positive('samsa_mqtt_missing_topics'),
  SamsaMqttSessionsUnavailable: positive('samsa_mqtt_session_partitions_waiting'),
  SamsaMqttMessagesMissed: positive('samsa_mqtt_records_missed_total'),
  SamsaMqttSessionMemoryHigh: nearLimit('samsa_mqtt_session_memory'),
  SamsaMqttRetainedMemoryHigh: nearLimit('samsa_mqtt_retained'),
  SamsaMqttRetainedOmitted: positive('samsa_mqtt_retained_omitted'),
  SamsaRocketMqTransactionsUndecided: [
    ['samsa_rocketmq_transaction_checks_total', rises, { result: 'no_producer' }],
  ],
  SamsaSchemaRegistryFailing: [['samsa_registry_requests_total', rises, { status: '500' }]],
  SamsaSchemaValidationUnavailable: [
    ['samsa_schema_validation_refused_batches_total', rises, { reason: 'unavailable' }],
  ],
}

const plainTarget = { job: 'samsa', instance: 'broker-1:9644' }
const podTarget = {
  job: 'streams/shop-kafka',
  instance: '10.0.0.1:8080',
  namespace: 'streams',
  cluster: 'shop',
  container: 'samsa',
  pod: 'shop-nodes-0',
}
const operatorTarget = { job: 'samsa-system/samsa-operator', namespace: 'samsa-system' }

const alerts = () => rules().filter(({ alert }) => alert !== undefined)

function input(target: Labels, series: readonly Series[]) {
  return series.map(([metric, values, labels]) => {
    const pairs = Object.entries({ ...target, ...labels }).map(([key, one]) => `${key}="${one}"`)
    return { series: `${metric}{${pairs.join(',')}}`, values }
  })
}

/** Expands the templates of an annotation, and throws if one would leave a gap in the text. */
function expand(text: string, labels: Labels): string {
  return text.replaceAll(/\{\{ (?:or )?(.*?) \}\}/g, (template, terms: string) => {
    const value = terms
      .split(' ')
      .map((term) => /^"(.+)"$/.exec(term)?.[1] ?? labels[term.replace('$labels.', '')])
      .find((one) => one !== undefined)
    if (value === undefined) throw new Error(`${template} is empty in: ${text}`)
    return value
  })
}

function firingTest(rule: Rule, target: Labels): object {
  const { alert: alertname = '', expr, annotations = {} } = rule
  const series = troubles[alertname] ?? []
  const grouped = /by \(([^)]*)\)/.exec(expr)?.[1]?.split(', ') ?? []
  const all = Object.entries({ ...target, ...series[0]?.[2] })
  const labels = Object.fromEntries(all.filter(([label]) => grouped.includes(label)))
  const texts = Object.entries(annotations).map(
    ([key, text]) => [key, expand(text, labels)] as const,
  )
  const alert = {
    exp_labels: { ...labels, ...rule.labels },
    exp_annotations: Object.fromEntries(texts),
  }
  const firingMinute = startMinute + Number.parseInt(rule.for ?? '0m', 10)
  return {
    interval: '1m',
    input_series: input(target, series),
    alert_rule_test: [
      { alertname, eval_time: `${firingMinute - 1}m`, exp_alerts: [] },
      { alertname, eval_time: `${firingMinute}m`, exp_alerts: [alert] },
    ],
  }
}

/** Expects exactly these alerts to be firing after half an hour. */
function scenario(input_series: readonly object[], firing: readonly string[]): object {
  const expr = 'group by (alertname) (ALERTS{alertstate="firing"})'
  const exp_samples = firing.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 }))
  const promql_expr_test = [{ expr, eval_time: '30m', exp_samples }]
  return { interval: '1m', input_series, promql_expr_test }
}

async function promtool(tests: readonly object[]): Promise<string> {
  const dir = mkdtempSync(join(tmpdir(), 'samsa-promtool-'))
  try {
    const file = join(dir, 'tests.json')
    const config = { rule_files: [rulesFile], evaluation_interval: '1m', tests }
    writeFileSync(file, JSON.stringify(config))
    const args = ['test', 'rules', file]
    return (await run(join(prometheusDir, 'promtool'), args, { allowFailure: true })).text
  } finally {
    rmSync(dir, { recursive: true })
  }
}

export function ruleTests(): void {
  it.each([
    ['a plain scrape config', plainTarget],
    ['a PodMonitor', podTarget],
  ])('all fire on time, and name their subject, with the labels of %s', async (_, target) => {
    expect(Object.keys(troubles)).toEqual(alerts().map(({ alert }) => alert))
    expect(await promtool(alerts().map((rule) => firingTest(rule, target)))).toContain('SUCCESS')
  })

  it('take only the operator at its word that a cluster is gone on purpose', async () => {
    const shop = { exported_namespace: 'streams', name: 'shop' }
    const withOperator = (leader: string, hibernated: string) => [
      ...input(podTarget, [['up', vanishes(1)]]),
      ...input(operatorTarget, [
        ['samsa_operator_leader', leader],
        ['samsa_operator_cluster_hibernated', hibernated, shop],
      ]),
    ]
    const both = ['SamsaClusterMissing', 'SamsaNotMonitored']
    const tests = [
      scenario(withOperator(stays(1), becomes(1)), []),
      scenario(withOperator(stays(1), vanishes(0)), []),
      scenario(withOperator(stays(1), stays(0)), both),
      scenario(withOperator(vanishes(1), vanishes(0)), both),
    ]
    expect(await promtool(tests)).toContain('SUCCESS')
  })

  it('judge each cluster by itself, and ignore the targets of other programs', async () => {
    const healthy = input(podTarget, [['up', stays(1)]])
    const withOther = (labels: Labels, up: string) => [...healthy, ...input(labels, [['up', up]])]
    const other = { ...podTarget, cluster: 'other', pod: 'other-nodes-0' }
    const tests = [
      scenario(withOther(other, stays(0)), ['SamsaClusterDown', 'SamsaNodeDown']),
      scenario(withOther(other, vanishes(1)), ['SamsaClusterMissing']),
      scenario(withOther({ job: 'postgres', instance: 'db:9187' }, stays(0)), []),
    ]
    expect(await promtool(tests)).toContain('SUCCESS')
  })

  it('are listed in the guide, with their severities and delays', () => {
    const page = readFileSync(join(repositoryDir, guide), 'utf8')
    const rows = alerts().map(
      (rule) => `| \`${rule.alert}\` | ${rule.labels?.['severity']} | ${rule.for ?? 'at once'} |`,
    )
    expect(page.match(/^\| `Samsa\w+` \| \w+ \| [\w ]+ \|/gm)?.toSorted()).toEqual(rows.toSorted())
  })
}

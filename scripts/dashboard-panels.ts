// The panels of the Grafana dashboard and their queries. They must work with the labels of the
// operator's PodMonitor, and with a scrape config that adds only `job` and `instance`.

type Query = readonly [expression: string, legend: string]

export interface Panel {
  readonly title: string
  readonly unit: string
  readonly queries: readonly Query[]
}

interface Row {
  readonly title: string
  readonly panels: readonly Panel[]
}

/** Every node has this metric, whatever its roles. */
export const nodeMetric = 'samsa_active_controller_count'
/** Requests that wait by design: for records, or for the other members of a group. */
const waitingApis = 'Fetch|ShareFetch|JoinGroup|SyncGroup'

function selected(metric: string, ...matchers: string[]): string {
  return `${metric}{${['namespace=~"$namespace"', 'cluster=~"$cluster"', ...matchers].join(',')}}`
}

const rate = (metric: string, ...matchers: string[]) => `rate(${selected(metric, ...matchers)}[2m])`

/** Aggregates by labels, of which `node` is the pod's name if there is one, else the address. */
function aggregate(operator: 'sum' | 'max', series: string, by: string): string {
  if (!by.includes('node')) return `${operator} by (${by}) (${series})`
  const byInstance = `label_replace(${series}, "node", "$1", "instance", "(.+)")`
  return `${operator} by (${by}) (label_replace(${byInstance}, "node", "$1", "pod", "(.+)"))`
}

const sum = (metric: string, by = 'cluster') => aggregate('sum', selected(metric), by)
const max = (metric: string, by = 'cluster') => aggregate('max', selected(metric), by)
const perSecond = (metric: string, by = 'cluster') => aggregate('sum', rate(metric), by)
const largest = (expression: string) => `topk(10, ${expression})`

/** For metrics that other programs have, too. */
function ofNodes(series: string, how: 'sum' | 'max' = 'sum'): string {
  const isNode = `last_over_time(${selected(nodeMetric)}[1d])`
  return aggregate(how, `${series} and on (job, instance, pod) ${isNode}`, 'node')
}

/** `> 0` leaves out the APIs without requests, whose quantile is NaN. */
function p99(matcher: string): Query {
  const buckets = rate('samsa_request_latency_seconds_bucket', matcher)
  return [`histogram_quantile(0.99, sum by (le, api) (${buckets})) > 0`, '{{api}}']
}

const panel = (title: string, unit: string, ...queries: Query[]): Panel => ({
  title,
  unit,
  queries,
})
const row = (title: string, ...panels: Panel[]): Row => ({ title, panels })

export const rows: readonly Row[] = [
  row(
    'Health',
    panel('Nodes that are up', 'short', [ofNodes(selected('up'), 'max'), '{{node}}']),
    panel(
      'Partitions that lack replicas',
      'short',
      [sum('samsa_under_replicated_partitions'), 'under-replicated {{cluster}}'],
      [sum('samsa_under_min_isr_partitions'), 'below min.insync.replicas {{cluster}}'],
      [max('samsa_offline_partitions_count'), 'offline {{cluster}}'],
    ),
    panel(
      'Brokers and the active controller',
      'short',
      [max('samsa_active_broker_count'), 'active brokers {{cluster}}'],
      [max('samsa_fenced_broker_count'), 'fenced brokers {{cluster}}'],
      [sum('samsa_active_controller_count'), 'active controllers {{cluster}}'],
    ),
    panel(
      'ISR changes',
      'ops',
      [perSecond('samsa_isr_shrinks_total', 'node'), 'shrinks {{node}}'],
      [perSecond('samsa_isr_expands_total', 'node'), 'expands {{node}}'],
    ),
  ),
  row(
    'Traffic',
    panel('Bytes in, by topic', 'Bps', [
      largest(perSecond('samsa_topic_bytes_in_total', 'topic')),
      '{{topic}}',
    ]),
    panel('Bytes out, by topic', 'Bps', [
      largest(perSecond('samsa_topic_bytes_out_total', 'topic')),
      '{{topic}}',
    ]),
    panel('Records in, by topic', 'ops', [
      largest(perSecond('samsa_topic_messages_in_total', 'topic')),
      '{{topic}}',
    ]),
    panel('Connections', 'short', [sum('samsa_connections', 'node'), '{{node}}']),
  ),
  row(
    'Consumers',
    panel('Lag, by group', 'short', [
      largest(sum('samsa_group_lag_records', 'group')),
      '{{group}}',
    ]),
    panel('Groups, by state', 'short', [sum('samsa_groups', 'state'), '{{state}}']),
  ),
  row(
    'Latency',
    panel('Produce latency, p99', 's', p99('api="Produce"')),
    panel('Latency of other requests, p99', 's', p99(`api!~"Produce|${waitingApis}"`)),
    panel('Fetches and rebalances with their waiting time, p99', 's', p99(`api=~"${waitingApis}"`)),
    panel('Longest event loop delay', 's', [
      max('samsa_event_loop_delay_seconds', 'node'),
      '{{node}}',
    ]),
  ),
  row(
    'CPU, memory and disk of brokers',
    panel('CPU cores in use', 'short', [ofNodes(rate('process_cpu_seconds_total')), '{{node}}']),
    panel(
      'Memory',
      'bytes',
      [ofNodes(selected('process_resident_memory_bytes')), '{{node}}'],
      [`${sum('samsa_memory_limit_bytes', 'node')} > 0`, 'limit {{node}}'],
    ),
    panel('Bytes on disk', 'bytes', [sum('samsa_log_size_bytes', 'node'), '{{node}}']),
    panel('Largest lag of a replica', 'short', [
      max('samsa_replica_lag_records_max', 'node'),
      '{{node}}',
    ]),
  ),
  row(
    'AMQP and STOMP',
    panel('AMQP and STOMP messages', 'ops', [
      perSecond('samsa_messaging_messages_total', 'event'),
      '{{event}}',
    ]),
    panel(
      'AMQP and STOMP clients',
      'short',
      [sum('samsa_messaging_connections'), 'connections {{cluster}}'],
      [sum('samsa_messaging_connections_blocked'), 'blocked connections {{cluster}}'],
      [sum('samsa_messaging_consumers'), 'consumers {{cluster}}'],
    ),
    panel('Ready messages, by queue', 'short', [
      largest(sum('samsa_queue_messages_ready', 'vhost, queue')),
      '{{queue}} in {{vhost}}',
    ]),
    panel('Unacknowledged messages, by queue', 'short', [
      largest(sum('samsa_queue_messages_unacked', 'vhost, queue')),
      '{{queue}} in {{vhost}}',
    ]),
  ),
  row(
    'MQTT',
    panel('MQTT messages', 'ops', [perSecond('samsa_mqtt_messages_total', 'event'), '{{event}}']),
    panel(
      'MQTT clients',
      'short',
      [sum('samsa_mqtt_connections'), 'connections {{cluster}}'],
      [sum('samsa_mqtt_sessions_stored'), 'stored sessions {{cluster}}'],
    ),
    panel('MQTT clients refused or disconnected', 'ops', [
      perSecond('samsa_mqtt_disconnects_total', 'reason'),
      '{{reason}}',
    ]),
    panel(
      'MQTT memory',
      'bytes',
      [sum('samsa_mqtt_session_memory_bytes', 'node'), 'sessions {{node}}'],
      [sum('samsa_mqtt_retained_bytes', 'node'), 'retained messages {{node}}'],
    ),
  ),
  row(
    'RocketMQ',
    panel('RocketMQ messages', 'ops', [
      perSecond('samsa_rocketmq_messages_total', 'event'),
      '{{event}}',
    ]),
    panel('RocketMQ clients', 'short', [
      sum('samsa_rocketmq_connections'),
      'connections {{cluster}}',
    ]),
    panel('RocketMQ requests that failed', 'ops', [
      perSecond('samsa_rocketmq_errors_total', 'code'),
      '{{code}}',
    ]),
    panel('RocketMQ transaction checks', 'ops', [
      perSecond('samsa_rocketmq_transaction_checks_total', 'result'),
      '{{result}}',
    ]),
  ),
  row(
    'Schemas',
    panel('Registry requests', 'ops', [
      perSecond('samsa_registry_requests_total', 'status'),
      'HTTP {{status}}',
    ]),
    panel('Batches refused by schema validation', 'ops', [
      perSecond('samsa_schema_validation_refused_batches_total', 'reason'),
      '{{reason}}',
    ]),
    panel('Schema versions', 'short', [max('samsa_registry_versions'), 'versions {{cluster}}']),
    panel(
      'Registry memory',
      'bytes',
      [max('samsa_registry_bytes'), 'used {{cluster}}'],
      [max('samsa_registry_limit_bytes'), 'limit {{cluster}}'],
    ),
  ),
  row(
    'Mirrors',
    panel('Mirror lag, by topic', 'short', [
      largest(sum('samsa_mirror_lag_records', 'mirror, topic')),
      '{{topic}} of {{mirror}}',
    ]),
    panel('Mirror traffic', 'Bps', [perSecond('samsa_mirror_bytes_total', 'mirror'), '{{mirror}}']),
    panel('Mirror problems', 'short', [sum('samsa_mirror_problems', 'mirror'), '{{mirror}}']),
  ),
  row(
    'Tables',
    panel('Table lag in time, by topic', 's', [
      largest(max('samsa_table_lag_seconds', 'topic')),
      '{{topic}}',
    ]),
    panel('Table lag in offsets, by topic', 'short', [
      largest(sum('samsa_table_lag_offsets', 'topic')),
      '{{topic}}',
    ]),
    panel(
      'Records for tables',
      'ops',
      [perSecond('samsa_table_rows_total', 'part'), '{{part}}'],
      [perSecond('samsa_table_skipped_offsets_total'), 'skipped {{cluster}}'],
    ),
    panel('Failing tables', 'short', [largest(max('samsa_table_failing', 'topic')), '{{topic}}']),
    panel('CPU cores for tables', 'short', [
      perSecond('samsa_table_cpu_seconds_total', 'node'),
      '{{node}}',
    ]),
  ),
  row(
    'Bucket',
    panel('Backup lag', 's', [max('samsa_backup_lag_seconds', 'part'), '{{part}}']),
    panel(
      'Bytes in the bucket',
      'bytes',
      [sum('samsa_remote_log_size_bytes'), 'uploaded {{cluster}}'],
      [sum('samsa_remote_copy_lag_bytes'), 'left to upload {{cluster}}'],
    ),
    panel('Bucket traffic', 'Bps', [
      perSecond('samsa_remote_bytes_total', 'operation'),
      '{{operation}}',
    ]),
    panel(
      'Bucket requests',
      'ops',
      [perSecond('samsa_remote_requests_total', 'operation'), '{{operation}}'],
      [perSecond('samsa_remote_errors_total', 'operation'), 'failed {{operation}}'],
    ),
  ),
  row(
    'Kubernetes operator',
    panel('Resources that are not ready', 'short', [
      'sum by (kind) (samsa_operator_resources) - sum by (kind) (samsa_operator_resources_ready)',
      '{{kind}}',
    ]),
    panel('Failed reconciliations', 'ops', [
      'sum by (kind) (rate(samsa_operator_reconciliations_total{result="failed"}[2m]))',
      '{{kind}}',
    ]),
  ),
]

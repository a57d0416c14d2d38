// Turns a Kafka with its pools into a KafkaCluster.

import { problemOf } from '../desired/windows.ts'
import { brokerConfigOf } from './configs.ts'
import { compact, type Fields, type PlainObject } from './fields.ts'
import { listenerOf } from './listeners.ts'
import { resourceOf, templateOf } from './metadata.ts'
import { poolsOf } from './pools.ts'
import { authorityOf } from './secrets.ts'
import { type Source, type Sources, watchedNamespace } from './sources.ts'
import { tieringOf } from './tiered-storage.ts'

/** The KafkaCluster, then its Secrets. */
export function convertKafka(source: Source, sources: Sources): PlainObject[] {
  const { spec, root } = source
  const { suffix } = sources.choices
  const kafka = spec.part('kafka')
  root.report('note', '', 'the new cluster starts empty: a KafkaMirror brings records and offsets')
  if (suffix === '') {
    root.report('note', '', "its objects have the names of Strimzi's: to run both, add --suffix")
  }
  for (const key of ['version', 'metadataVersion', 'image']) {
    kafka.leave(key, "nodes run the operator's release of Samsa")
  }
  kafka.leave('metricsConfig', 'nodes serve /metrics; see metrics.podMonitor')
  spec.leave('kafkaExporter', 'nodes serve /metrics; see metrics.podMonitor')
  spec.leave('cruiseControl', 'the operator moves replicas itself; see rebalance')
  const { pools, brokers } = poolsOf(source, sources)
  const facts = { brokers, isBeside: suffix !== '' }
  const cluster = authorityOf(source, 'cluster', sources)
  const clients = authorityOf(source, 'clients', sources)
  const windows = windowsOf(spec)
  const { bucket, config } = tieringOf(kafka, source.name + suffix)
  const template = (key: string) => templateOf(kafka.part('template').part(key))
  const converted = resourceOf(source, 'KafkaCluster', source.name + suffix, {
    nodePools: pools,
    listeners: kafka.parts('listeners').flatMap((one) => listenerOf(one, facts) ?? []),
    config: compact({ ...brokerConfigOf(kafka.part('config')), ...config }),
    bucket,
    authorization: kafka.has('authorization') ? authorizationOf(kafka) : undefined,
    certificates: compact({ cluster: cluster.spec, clients: clients.spec, windows }),
    topicNamespaces: namespacesOf(source),
    template: compact({
      clusterCaCert: template('clusterCaCert'),
      serviceAccount: template('serviceAccount'),
    }),
  })
  return [converted, ...cluster.secrets, ...clients.secrets]
}

/** Any authorizer becomes ACLs, which deny what they do not allow. */
function authorizationOf(kafka: Fields): PlainObject {
  const configured = kafka.part('authorization')
  const superUsers = configured.texts('superUsers').map((name) => `User:${name}`)
  if (configured.text('type') !== 'simple') {
    for (const key of configured.keys) {
      if (key !== 'type' && key !== 'superUsers') configured.leave(key, 'has no counterpart')
    }
    configured.report(
      'less safe',
      'type',
      "becomes ACLs: write this authorizer's rules into KafkaUsers",
    )
  }
  const [config, open] = [kafka.part('config'), 'allow.everyone.if.no.acl.found']
  if (config.text(open)?.trim().toLowerCase() === 'true') {
    config.report(
      'less safe',
      open,
      'opens all that only ACLs outside KafkaUsers protect: copy them',
    )
  }
  return compact({ superUsers }) ?? {}
}

function namespacesOf(kafka: Source): string[] {
  const [topics, users] = [watchedNamespace(kafka, 'topic'), watchedNamespace(kafka, 'user')]
  const operators = kafka.spec.part('entityOperator')
  // It goes into the users' secretName.
  operators.part('userOperator').take('secretPrefix')
  const others = [...new Set([topics, users])].flatMap((one) =>
    one === undefined || one === kafka.namespace ? [] : [one],
  )
  if (others.length > 0 && topics !== users) {
    const text = `both KafkaTopics and KafkaUsers count in ${others.join()}: limit them by RBAC`
    operators.report('less safe', '', text)
  }
  return others
}

/** Strimzi's are Quartz expressions of every second in which a window is open, in UTC. */
function windowsOf(spec: Fields): PlainObject[] {
  const key = 'maintenanceTimeWindows'
  return spec.texts(key).flatMap((quartz) => {
    const [, ...fields] = quartz.trim().replaceAll('?', '*').split(/\s+/)
    const [weekdays = '', year = '*'] = fields.splice(4)
    // Quartz counts Sunday as 1.
    const days = weekdays.replace(/\d/g, (day) => String(Number(day) - 1))
    const window = { schedule: [...fields, days].join(' '), durationMinutes: 1 }
    if (year === '*' && !/[/#L]/.test(days) && problemOf(window) === null) return [window]
    return spec.report('left out', key, `write '${quartz}' as one of certificates.windows`) ?? []
  })
}

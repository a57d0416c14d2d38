// Turns Strimzi's KafkaTopics and KafkaUsers into ours.

import { catalog } from '@samsa/broker/features/table'
import { topicConfigOf } from './configs.ts'
import { compact, type Fields, type PlainObject } from './fields.ts'
import { resourceOf, templateOf } from './metadata.ts'
import { userSecretOf } from './secrets.ts'
import type { Source, Sources } from './sources.ts'

export function convertTopic(source: Source, sources: Sources): PlainObject[] {
  const { name, spec, root } = source
  const topicName = spec.text('topicName') ?? name
  if (
    catalog.internalTopics.has(topicName) ||
    /^(__strimzi|strimzi\.cruisecontrol\.)/.test(topicName)
  ) {
    return root.leaveAll('it is an internal topic of Kafka or Strimzi') ?? []
  }
  if (root.part('metadata').part('annotations').text('strimzi.io/managed') === 'false') {
    root.report('note', '', 'Strimzi does not manage it: check that its spec is up to date')
  }
  return [
    resourceOf(source, 'KafkaTopic', name, {
      clusterRef: clusterRefOf(source, sources),
      ...spec.copy('topicName', 'partitions', 'replicas'),
      config: topicConfigOf(spec.part('config')),
    }),
  ]
}

/** The KafkaUser, then its Secret. */
export function convertUser(source: Source, sources: Sources): PlainObject[] {
  const { name, spec, root } = source
  const kafka = sources.kafkaOf(source)?.spec
  const prefix = kafka?.part('entityOperator').part('userOperator').text('secretPrefix') ?? ''
  const formerSecret = root.part('status').text('secret') ?? prefix + name
  const hasSecret = spec.has('authentication')
  const isExternal = spec.part('authentication').text('type') === 'tls-external'
  // A Secret with the user's own name may hold the external certificate.
  const secretName = (isExternal ? `${name}-issued` : formerSecret) + sources.choices.suffix
  const authorization = spec.part('authorization')
  if ((authorization.text('type') ?? 'simple') !== 'simple') {
    authorization.report('error', 'type', 'must be simple')
  }
  const rates = ['producerByteRate', 'consumerByteRate', 'controllerMutationRate']
  const user = resourceOf(source, 'KafkaUser', name, {
    clusterRef: clusterRefOf(source, sources),
    ...(hasSecret && {
      authentication: credentialsOf(spec.part('authentication'), kafka),
      secretName: secretName === name ? undefined : secretName,
      template: compact({ secret: templateOf(spec.part('template').part('secret')) }),
    }),
    acls: authorization.parts('acls').map(aclOf),
    quotas: compact(spec.part('quotas').copy(...rates, 'requestPercentage')),
  })
  return [user, ...(hasSecret && !isExternal ? userSecretOf(source, formerSecret, sources) : [])]
}

function credentialsOf(fields: Fields, kafka: Fields | undefined): PlainObject {
  const type = fields.text('type')
  if (type === 'tls-external') {
    const text = 'becomes tls: the operator also issues a certificate of this name, in a Secret'
    fields.report('less safe', 'type', text)
  } else if (type !== 'tls') {
    if (!fields.has('password')) return fields.copy('type')
    const reference = fields.part('password').part('valueFrom').part('secretKeyRef')
    reference.leave('optional', 'the Secret is required')
    return { type, password: { valueFrom: reference.copy('name', 'key') } }
  }
  // In Strimzi the times of the clients' authority are also those of its certificates.
  const days = ['validityDays', 'renewalDays']
  return { type: 'tls', ...kafka?.part('clientsCa').copy(...days), ...fields.copy(...days) }
}

function aclOf(fields: Fields): PlainObject {
  const single = fields.has('operations') ? undefined : fields.text('operation')
  return {
    resource: fields.part('resource').copy('type', 'name', 'patternType'),
    operations: single === undefined ? fields.texts('operations') : [single],
    ...fields.copy('type', 'host'),
  }
}

function clusterRefOf(source: Source, sources: Sources): PlainObject {
  const name = `${source.cluster}${sources.choices.suffix}`
  const namespace = sources.kafkaOf(source)?.namespace ?? source.namespace
  return namespace === source.namespace ? { name } : { name, namespace }
}

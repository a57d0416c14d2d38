// Finds fields of a spec that have no effect beside its other fields. Pure. They are reported, not
// refused: released definitions admit them.

import { configTexts } from '../config-texts.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { balanceConfigs } from './balance.ts'
import { hasBrokerServices, hasRole, type Listener, listenersOf, needsAddresses } from './names.ts'

type Check = readonly [isIgnored: boolean, field: string, needs: string]

export function withoutEffect(cluster: KafkaCluster): string[] {
  const { spec } = cluster
  const guarded = [...listenersOf(cluster), spec.metrics, spec.console]
  const { listeners, nodePools, updatePolicy } = spec
  const hasServices = listeners.some(hasBrokerServices)
  const firstInternal = listeners.find(({ type }) => type === 'internal')
  const checks: Check[] = [
    ...listeners.flatMap((listener) => ofListener(listener, listener === firstInternal)),
    ...nodePools.map(
      (pool): Check => [
        pool.template?.service !== undefined && !(hasServices && hasRole(pool, 'broker')),
        `template.service of pool ${pool.name}`,
        'brokers with a listener that is not internal',
      ],
    ),
    ...nodePools.map(
      (pool): Check => [
        pool.volumes.some(({ autoGrow }) => autoGrow !== undefined) && !hasRole(pool, 'broker'),
        `autoGrow of pool ${pool.name}`,
        'the role broker',
      ],
    ),
    [
      spec.template?.podMonitor !== undefined && spec.metrics?.podMonitor !== true,
      'template.podMonitor',
      'metrics.podMonitor',
    ],
    [
      spec.networkPolicy?.enabled === false &&
        (spec.networkPolicy.defaultDeny || guarded.some((one) => one?.networkPolicyPeers)),
      'networkPolicyPeers or defaultDeny',
      'networkPolicy.enabled',
    ],
    [
      (spec.mqtt?.rules ?? []).length > 0 && listeners.every(({ protocol }) => protocol !== 'mqtt'),
      'mqtt.rules',
      'a listener with protocol mqtt',
    ],
    ...Object.keys(balanceConfigs(cluster)).map(
      (name): Check => [
        name in configTexts(spec.config),
        `${name} of spec.config`,
        'a spec without rebalance.onLoad',
      ],
    ),
    [
      updatePolicy?.windows !== undefined && updatePolicy.type !== 'Window',
      'updatePolicy.windows',
      'type Window',
    ],
  ]
  return checks.flatMap(([isIgnored, field, needs]) =>
    isIgnored ? [`${field} has no effect: it needs ${needs}`] : [],
  )
}

function ofListener(listener: Listener, isFirstInternal: boolean): Check[] {
  const { name, type, tls, certificate, bootstrap } = listener
  const check = (field: string, value: unknown, applies: boolean, needs: string): Check => [
    value !== undefined && !applies,
    `${field} of listener ${name}`,
    needs,
  ]
  const isInternal = type === 'internal'
  const isOutside = type === 'nodeport' || type === 'loadbalancer'
  const hasService = !isInternal || isFirstInternal
  const ownService = 'the first internal listener, as all of them share a Service'
  const isIssued = tls && certificate === undefined
  const { sourceRanges, externalTrafficPolicy, advertisedHostTemplate: hostTemplate } = listener
  return [
    check('sourceRanges', sourceRanges, type === 'loadbalancer', 'type loadbalancer'),
    check('externalTrafficPolicy', externalTrafficPolicy, isOutside, 'a type for outside clients'),
    check('brokers', listener.brokers, !isInternal, 'another type than internal'),
    check(
      'advertisedHostTemplate',
      hostTemplate,
      needsAddresses(listener),
      'another type than internal',
    ),
    check('annotations', listener.annotations ?? bootstrap?.annotations, hasService, ownService),
    check(
      'bootstrap.alternativeNames',
      bootstrap?.alternativeNames,
      isIssued,
      "tls with a certificate of the cluster's authority",
    ),
  ]
}

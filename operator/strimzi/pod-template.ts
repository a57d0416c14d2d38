// The template of a pool's pods. Selectors are rewritten for our labels: with Strimzi's they would
// match no pod, and brokers could share a machine.

import { labelKeys } from '../desired/names.ts'
import { compact, type Fields, isPlainObject, type PlainObject } from './fields.ts'
import { templateOf } from './metadata.ts'

export interface Renaming {
  readonly from: string
  readonly to: string
}

const sameFields = [
  'imagePullSecrets',
  'terminationGracePeriodSeconds',
  'tolerations',
  'priorityClassName',
  'schedulerName',
  'hostAliases',
  'dnsPolicy',
  'dnsConfig',
  'enableServiceLinks',
  'hostUsers',
]

export function podTemplateOf(
  pod: Fields,
  container: Fields,
  cluster: Renaming,
  labels: PlainObject,
) {
  const placement = (key: string) =>
    withOurLabels(pod.take(key), (label, values) => {
      const ours = ourLabel(label, values, cluster)
      if (ours === undefined) {
        pod.report(
          'less safe',
          key,
          `selects pods by ${label}, which may not match Samsa's: edit it`,
        )
      }
      return ours ?? [label, values]
    })
  const securityContext = securityContextOf(container)
  const spec = compact({
    ...pod.copy(...sameFields),
    affinity: placement('affinity'),
    topologySpreadConstraints: placement('topologySpreadConstraints'),
    securityContext: securityContextOf(pod),
    containers: securityContext && [{ name: 'samsa', securityContext }],
  })
  return compact({ ...templateOf(pod, labels), spec })
}

function securityContextOf(owner: Fields): PlainObject | undefined {
  const context = owner.part('securityContext')
  const isRoot = context.take('runAsUser') === 0
  if (isRoot) context.leave('runAsUser', 'nodes do not run as root')
  return compact({ ...context.copy(...context.keys), ...(isRoot && { runAsUser: undefined }) })
}

type Label = readonly [key: string, values: readonly unknown[]]

const renamedLabels: ReadonlyMap<string, string> = new Map([
  ['strimzi.io/pool-name', labelKeys.pool],
  ['strimzi.io/broker-role', labelKeys.isBroker],
  ['strimzi.io/controller-role', labelKeys.isController],
])

/** Undefined if it may be a label of Strimzi's pods for which we have none. */
function ourLabel(key: string, values: Label[1], { from, to }: Renaming): Label | undefined {
  const renamed = renamedLabels.get(key)
  if (renamed !== undefined) return [renamed, values]
  if (!/^(strimzi\.io|app\.kubernetes\.io)\//.test(key)) return [key, values]
  const areAll = (...names: unknown[]) =>
    values.length > 0 && values.every((value) => names.includes(value))
  if (areAll(from, `${from}-kafka`, `strimzi-${from}`)) return [labelKeys.cluster, [to]]
  return areAll('kafka', 'Kafka') ? ['app.kubernetes.io/name', ['samsa']] : undefined
}

type Rewrite = (...label: Label) => Label

function withOurLabels(value: unknown, rewrite: Rewrite): unknown {
  if (Array.isArray(value)) return value.map((item) => withOurLabels(item, rewrite))
  if (!isPlainObject(value)) return value
  const entries = Object.entries(value).map(([name, one]) => {
    if (name === 'labelSelector' && isPlainObject(one)) return [name, selectorOf(one, rewrite)]
    if (!name.endsWith('matchLabelKeys') || !Array.isArray(one)) {
      return [name, withOurLabels(one, rewrite)]
    }
    return [name, one.map((key) => (typeof key === 'string' ? rewrite(key, [])[0] : key))]
  })
  return Object.fromEntries(entries)
}

function selectorOf(selector: PlainObject, rewrite: Rewrite): PlainObject {
  const { matchLabels, matchExpressions } = selector
  const pair = ([key, value]: [string, unknown]) => rewrite(key, [value]).flat()
  const expression = (one: unknown) => {
    if (!isPlainObject(one) || typeof one['key'] !== 'string') return one
    const [key, values] = rewrite(one['key'], Array.isArray(one['values']) ? one['values'] : [])
    return compact({ ...one, key, values })
  }
  return {
    ...selector,
    ...(isPlainObject(matchLabels) && {
      matchLabels: Object.fromEntries(Object.entries(matchLabels).map(pair)),
    }),
    ...(Array.isArray(matchExpressions) && { matchExpressions: matchExpressions.map(expression) }),
  }
}

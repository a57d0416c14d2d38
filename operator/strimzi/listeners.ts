// The listeners of a Kafka. One whose log-in has no counterpart is left out, never opened without.

import { outsideTypes } from '../resources/listeners.ts'
import { authenticationOf } from './authentication.ts'
import { compact, type Fields, type PlainObject } from './fields.ts'
import type { Broker } from './pools.ts'

export interface ListenerFacts {
  readonly brokers: readonly Broker[]
  /** Whether Strimzi's cluster keeps running. */
  readonly isBeside: boolean
}

export function listenerOf(fields: Fields, facts: ListenerFacts): PlainObject | undefined {
  const type = fields.text('type')
  if (type === 'route')
    return fields.leaveAll('there is no type route: use ingress or loadbalancer')
  const hasLogIn = fields.has('authentication')
  const authentication = hasLogIn ? authenticationOf(fields.part('authentication')) : undefined
  if (hasLogIn && authentication === undefined) {
    return fields.leaveAll(
      'its authentication has no counterpart: use tls, scram-sha-512, or oauth with an issuer and ' +
        'its keys at an https address',
    )
  }
  // Strimzi requires the field, and our default is false.
  if (!fields.has('tls')) fields.report('error', 'tls', 'is missing: write true or false')
  const configuration = fields.part('configuration')
  const addresses = type === 'internal' ? undefined : addressesOf(configuration, type, facts)
  if (facts.isBeside && addresses !== undefined) {
    const text = "while both clusters run, they compete for these hosts and ports: change Samsa's"
    configuration.report('less safe', '', text)
  }
  const alternativeNames = configuration.part('bootstrap').texts('alternativeNames')
  return compact({
    ...fields.copy('name', 'port', 'type', 'tls'),
    authentication:
      authentication ?? (outsideTypes.includes(type ?? '') ? { type: 'none' } : undefined),
    networkPolicyPeers: fields.list('networkPolicyPeers'),
    certificate: certificateOf(configuration.part('brokerCertChainAndKey')),
    ...configuration.copy('ipFamilyPolicy', 'ipFamilies', 'externalTrafficPolicy'),
    ...((type === 'ingress' || type === 'loadbalancer') && configuration.copy('class')),
    ...(type === 'tlsroute' && configuration.copy('parentRefs')),
    sourceRanges: configuration.texts('loadBalancerSourceRanges'),
    ...addresses,
    bootstrap: compact({
      ...(addresses?.['bootstrap'] as PlainObject | undefined),
      alternativeNames,
    }),
  })
}

function certificateOf(fields: Fields): PlainObject | undefined {
  if (fields.keys.length === 0) return undefined
  if ([fields.text('certificate'), fields.text('key')].join() !== 'tls.crt,tls.key') {
    fields.report('note', '', 'Samsa reads tls.crt and tls.key: add these keys to the Secret')
  }
  return fields.copy('secretName')
}

function addressesOf(fields: Fields, type: string | undefined, { brokers }: ListenerFacts) {
  const isRouted = type === 'ingress' || type === 'tlsroute'
  const ofType = isRouted ? ['host'] : type === 'nodeport' ? ['nodePort'] : []
  const templates: Record<string, string> = {}
  const spelledOut = new Map<string, string>()
  for (const field of [...(isRouted ? ['host'] : []), 'advertisedHost', 'advertisedPort']) {
    const key = `${field}Template`
    const template = fields.text(key)
    if (template === undefined) continue
    const isOurs =
      field === 'advertisedPort'
        ? isRouted && /^\d+$/.test(template)
        : !template.includes('{nodePodName}')
    if (isOurs) templates[key] = template
    else {
      spelledOut.set(field, template)
      fields.report('note', key, 'is written out in brokers: add an entry for each new broker')
    }
  }
  const overrides = overridesOf(fields, brokers)
  const entries = brokers.flatMap((broker) => {
    const entry = compact({
      ...Object.fromEntries([...spelledOut].map((one) => spell(...one, broker))),
      ...overrides.get(broker.formerId)?.copy(...ofType, 'advertisedHost', 'advertisedPort'),
    })
    return entry === undefined ? [] : [{ nodeId: broker.id, ...entry }]
  })
  return compact({
    ...templates,
    bootstrap: compact(fields.part('bootstrap').copy(...ofType, 'annotations')),
    brokers: entries,
    annotations: annotationsOf(fields, overrides, brokers),
  })
}

function overridesOf(fields: Fields, brokers: readonly Broker[]): Map<number, Fields> {
  const overrides = new Map<number, Fields>()
  const ids = new Set(brokers.map(({ formerId }) => formerId))
  for (const one of fields.parts('brokers')) {
    const id = Number(one.text('broker'))
    if (ids.has(id)) overrides.set(id, one)
    else {
      const text = 'is no known broker; the pools as kubectl exports them have their node ids'
      one.report('left out', 'broker', text)
    }
  }
  return overrides
}

/** A port is a sum of products, as `9000 + {nodeId} * 2`; anything else gives no integer. */
function spell(field: string, template: string, broker: Broker): [string, string | number] {
  const text = template
    .replaceAll('{nodeId}', String(broker.formerId))
    .replaceAll('{nodePodName}', broker.formerPod)
  if (field !== 'advertisedPort') return [field, text]
  const product = (term: string) => term.split('*').reduce((all, one) => all * Number(one), 1)
  const terms = text.replaceAll(' ', '').split(/(?=[+-])/)
  return [field, terms.reduce((sum, term) => sum + product(term), 0)]
}

/** Ours are for all brokers, so each must have the same but for its node id. */
function annotationsOf(
  fields: Fields,
  overrides: ReadonlyMap<number, Fields>,
  brokers: readonly Broker[],
): PlainObject | undefined {
  const shared = fields.part('perBrokerAnnotationsTemplate')
  const own = brokers.map(({ formerId }) => overrides.get(formerId)?.part('annotations'))
  const keys = new Set([shared, ...own].flatMap((one) => one?.keys ?? []))
  const entries = [...keys].map((key) => {
    const common = shared.text(key)
    const values = own.map((one) => one?.text(key) ?? common)
    const withIds = brokers.map(({ formerId }, at) =>
      values[at]?.replace(new RegExp(`(?<!\\d)${formerId}(?!\\d)`), '{nodeId}'),
    )
    const value = [values, withIds].find((all) => new Set(all).size === 1)?.[0]
    if (value !== undefined && !value.includes('{nodePodName}')) return [key, value]
    const text = `the annotation ${key} is left out, as it differs by more than the node id`
    return [key, fields.report('less safe', 'brokers', text)]
  })
  return compact(Object.fromEntries(entries))
}

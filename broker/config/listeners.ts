// Parses listeners (`NAME://host:port`) and their security protocols. Pure.

import { isIPv4, isIPv6 } from 'node:net'
import { type Endpoint, grpcListenerName } from '@samsa/controller/image'
import type { BrokerValues } from './layers.ts'
import { ConfigError } from './value.ts'

const protocolMapKey = 'samsa.listener.protocol.map'

type SecurityProtocol = Endpoint['securityProtocol']

export interface Listeners {
  /** The client listeners of the broker. Host '' means all addresses, port 0 any free port. */
  readonly broker: readonly Endpoint[]
  /** Of those that are not for Kafka's clients, by name. */
  readonly protocols: ReadonlyMap<string, string>
  /** The listeners in controller.listener.names, for the controller's gRPC server. */
  readonly controller: readonly Endpoint[]
  /** The address of this node's controller for other nodes. */
  readonly advertisedController: readonly Endpoint[]
  /** The first of controller.listener.names, which other nodes use. */
  readonly controllerName: string
  readonly nodeProtocols: {
    readonly controllers: SecurityProtocol
    readonly brokers: SecurityProtocol
  }
  readonly httpProtocol: SecurityProtocol
  /** For Kafka's clients. Host '' means this machine's name, port 0 the opened port. */
  readonly advertised: readonly Endpoint[]
  /** The same for the other protocols that tell clients the addresses of nodes. */
  readonly advertisedOthers: readonly Endpoint[]
}

/** Name of samsa.http.listener in the protocol map and in listener.name.* keys. */
export const httpName = 'SAMSA_HTTP'

const protocols: readonly SecurityProtocol[] = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL']

export function readListeners(values: BrokerValues): Listeners {
  const controllerNames = values.list('controller.listener.names').map(normalise)
  const protocolOf = securityProtocols(values, controllerNames)
  const others = readListenerProtocols(values)
  for (const name of others.keys()) {
    if ([...controllerNames, grpcListenerName, httpName].includes(name)) {
      throw new ConfigError(`${protocolMapKey} has ${name}: name only listeners for clients`)
    }
    // Beyond loopback, cross-checks.ts refuses this default.
    if (!protocolOf.has(name)) protocolOf.set(name, 'PLAINTEXT')
  }
  const parse = (key: string) =>
    values.list(key).map((text) => parseListener(text, key, protocolOf))
  const all = parse('listeners')
  assertDistinctNames(all)
  assertDistinctPorts(all)
  const isController = ({ listener }: Endpoint) => controllerNames.includes(listener)
  const advertised = values.isSet('advertised.listeners') ? parse('advertised.listeners') : all
  assertDistinctNames(advertised)
  const controller = all.filter(isController)
  const isAdvertised = ({ listener }: Endpoint) =>
    values.layers.catalog.listenerProtocols.some(
      (one) => one.protocol === others.get(listener) && one.isAdvertised,
    )
  const [controllerName = 'CONTROLLER'] = controllerNames
  const controllers = protocolOf.get(controllerName) ?? 'PLAINTEXT'
  const reportedController = advertised.filter(isController)
  return {
    broker: all.filter((endpoint) => !isController(endpoint)),
    protocols: others,
    controller,
    controllerName,
    nodeProtocols: { controllers, brokers: protocolOf.get(grpcListenerName) ?? controllers },
    httpProtocol: protocolOf.get(httpName) ?? 'PLAINTEXT',
    advertisedController: reportedController.length > 0 ? reportedController : controller,
    advertised: advertised.filter((one) => !isController(one) && !others.has(one.listener)),
    advertisedOthers: advertised.filter(
      (one) => isAdvertised(one) && all.some(({ listener }) => listener === one.listener),
    ),
  }
}

function normalise(name: string): string {
  return name.toUpperCase()
}

function securityProtocols(
  values: BrokerValues,
  controllerNames: readonly string[],
): Map<string, SecurityProtocol> {
  const key = 'listener.security.protocol.map'
  const map = new Map<string, SecurityProtocol>()
  for (const entry of (values.string(key) ?? '').split(',')) {
    const [name, protocol, ...rest] = entry.trim().split(':')
    if (entry.trim() === '') continue
    if (name === undefined || protocol === undefined || rest.length > 0) {
      throw new ConfigError(`Error parsing configuration property '${key}': ${entry.trim()}`)
    }
    map.set(normalise(name.trim()), securityProtocol(protocol.trim(), key))
  }
  // Like Kafka, maps controller listeners to PLAINTEXT if there is no map and nothing is secured.
  const names = values.list('listeners').map((text) => normalise(text.split('://')[0] ?? ''))
  if (!values.isSet(key) && ![...controllerNames, ...names].some(isSecured)) {
    for (const name of controllerNames) map.set(name, 'PLAINTEXT')
  }
  return map
}

function isSecured(name: string): boolean {
  return name !== 'PLAINTEXT' && protocols.some((protocol) => protocol === name)
}

export function securityProtocol(name: string, key: string): SecurityProtocol {
  const found = protocols.find((protocol) => protocol === name.toUpperCase())
  if (found === undefined) {
    throw new ConfigError(`Invalid security protocol \`${name}\` defined in ${key}`)
  }
  return found
}

const listenerForm = /^(.*):\/\/\[?([0-9a-zA-Z\-%._:]*)\]?:(-?[0-9]+)$/

function parseListener(
  text: string,
  key: string,
  protocolOf: ReadonlyMap<string, SecurityProtocol>,
): Endpoint {
  const match = listenerForm.exec(text)
  const port = Number(match?.[3])
  if (match === null || port < 0 || port > 65_535) {
    throw new ConfigError(
      `Error creating broker listeners from '${text}' of ${key}: expected NAME://host:port`,
    )
  }
  const listener = normalise(match[1] ?? '')
  const protocol = protocolOf.get(listener)
  if (protocol === undefined) {
    throw new ConfigError(
      `Error creating broker listeners from '${text}': ` +
        `No security protocol defined for listener ${listener}: ` +
        'add it to listener.security.protocol.map',
    )
  }
  return { listener, host: match[2] ?? '', port, securityProtocol: protocol }
}

function assertDistinctNames(endpoints: readonly Endpoint[]): void {
  if (new Set(endpoints.map(({ listener }) => listener)).size < endpoints.length) {
    throw new ConfigError(
      `Each listener must have a different name, listeners: ${shown(endpoints)}`,
    )
  }
}

/**
 * Two listeners may share a port only if one is IPv4 and the other IPv6. Port 0 is any free port.
 */
function assertDistinctPorts(endpoints: readonly Endpoint[]): void {
  for (const [index, { port, host }] of endpoints.entries()) {
    const later = endpoints.slice(index + 1).filter((other) => other.port === port && port !== 0)
    const other = later[0]
    if (other === undefined) continue
    const families = [host, other.host]
    const split = later.length === 1 && families.some(isIPv4) && families.some((h) => isIPv6(h))
    if (!split) {
      throw new ConfigError(
        'Each listener must have a different port unless exactly one listener has an IPv4 ' +
          `address and the other IPv6 address, listeners: ${shown(endpoints)}, port: ${port}`,
      )
    }
  }
}

function shown(endpoints: readonly Endpoint[]): string {
  return endpoints.map(({ listener, host, port }) => `${listener}://${host}:${port}`).join(',')
}

/**
 * The listeners that speak another protocol than Kafka's, by name. The name never decides that,
 * because a configuration of Kafka may have any names. Throws a ConfigError for an invalid entry.
 */
function readListenerProtocols(values: BrokerValues): ReadonlyMap<string, string> {
  const listenerProtocols = values.layers.catalog.listenerProtocols
    .map(({ protocol }) => protocol)
    .sort()
  const map = new Map<string, string>()
  for (const entry of values.list(protocolMapKey)) {
    const [, name = '', text] = /^([^:\s]+)\s*:\s*(\S+)$/.exec(entry.toUpperCase()) ?? []
    const protocol = listenerProtocols.find((one) => one.toUpperCase() === text)
    if (protocol === undefined || map.has(name)) {
      throw new ConfigError(
        `${protocolMapKey} has ${entry}: write LISTENER:PROTOCOL once for a listener, with one ` +
          `of ${listenerProtocols.join(', ')}; listeners that are left out speak Kafka's protocol`,
      )
    }
    map.set(name, protocol)
  }
  return map
}

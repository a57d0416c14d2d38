// The options of mosquitto.conf: the lines that its listeners need in server.properties, and what
// takes the place of the others. Pure.

import { UsageError } from '../errors.ts'
import type { Line } from './files.ts'

export interface Settings {
  readonly properties: readonly string[]
  readonly allowsAnonymous: boolean
  /** Some users are named by their certificates, and are in no password file. */
  readonly hasCertifiedUsers: boolean
  /** A plugin may decide who may do what. */
  readonly hasPlugin: boolean
  readonly expiryMs: number | null
  /** By option. */
  readonly leftOut: ReadonlyMap<string, string>
}

/** Options of one listener; `listener` itself is `port` and `bind_address`. */
type Listener = Map<string, string>

const ofListener =
  /^(port|bind_address|protocol|certfile|keyfile|cafile|require_certificate|use_(identity|subject)_as_username|max_connections)$/
const ofSecurity = /^(allow_anonymous|password_file)$/
const taken = /^(acl_file|per_listener_settings|persistent_client_expiration)$/
/** These concern Mosquitto's process, or what Samsa always does. */
const needless =
  /^(persistence.*|autosave_.*|log_.*|connection_messages|pid_file|user|set_tcp_nodelay|socket_domain|websockets_.*|max_inflight_.*)$/
const ofBridge =
  /^(connection|address(es)?|topic|bridge_.*|(remote|local)_.*|notification.*|clean_?session|try_private|start_type|restart_timeout|round_robin|keepalive_interval|idle_timeout|threshold)$/
const instead: readonly (readonly [RegExp, string])[] = [
  [/^max_queued_/, "sessions keep all that the topic's retention.ms and retention.bytes do"],
  [/^(max_packet_size|message_size_limit)$/, "set the topic's max.message.bytes"],
  [
    /^(auth_)?plugin|^auth_opt_|^global_plugin$/,
    'Samsa has no plugins; their users and rights are not imported',
  ],
  [/^mount_point$/, "clients' names get no prefix"],
  [/^sys_interval$/, '$SYS is sent every 10 s'],
  [/^capath$/, 'put the certificates into one file, as ssl.truststore.location'],
]
const unitHours = { h: 1, d: 24, w: 7 * 24, m: 30 * 24, y: 365 * 24 }

export function settingsOf(config: readonly Line[]): Settings {
  const last = (key: string) => config.findLast((line) => line.key === key)
  const leftOut = new Map<string, string>()
  for (const { key, value } of config) {
    if (key === 'connection') {
      leftOut.set(`connection ${value}`, 'Samsa opens no bridges, but the other broker can connect')
    } else if (key === 'listener' && /^0\b/.test(value)) {
      leftOut.set(`listener ${value}`, 'Samsa has no listeners on Unix sockets')
    } else if (
      key !== 'listener' &&
      ![ofListener, ofSecurity, taken, needless, ofBridge].some((form) => form.test(key))
    ) {
      leftOut.set(key, instead.find(([form]) => form.test(key))?.[1] ?? 'Samsa has no such option')
    }
  }
  const listeners = listenersOf(config, last('per_listener_settings')?.value === 'true')
  const isOn = (key: string) => listeners.some((one) => one.get(key) === 'true')
  return {
    properties: propertiesOf(listeners),
    allowsAnonymous: isOn('allow_anonymous'),
    hasCertifiedUsers: isOn('use_identity_as_username') || isOn('use_subject_as_username'),
    hasPlugin: config.some(({ key }) => /^(auth_|global_)?plugin$/.test(key)),
    expiryMs: expiryOf(last('persistent_client_expiration')),
    leftOut,
  }
}

function listenersOf(config: readonly Line[], isApart: boolean): Listener[] {
  const [first, shared]: [Listener, Listener] = [new Map(), new Map()]
  const all = [first]
  for (const { key, value } of config) {
    if (key === 'listener') {
      const [port = '', host = ''] = value.split(/\s+/)
      all.push(new Map(Object.entries({ port, bind_address: host })))
    } else if (ofSecurity.test(key) && !isApart) shared.set(key, value)
    else if (ofSecurity.test(key) || ofListener.test(key)) all.at(-1)?.set(key, value)
  }
  const isFirstNamed = first.has('port') || first.has('bind_address')
  if (!isFirstNamed && all.length > 1) all.shift()
  else if (!isFirstNamed) {
    // Without a listener, Mosquitto serves only its own machine, and anyone there.
    first.set('bind_address', '127.0.0.1')
    if (!first.has('allow_anonymous') && !shared.has('allow_anonymous')) {
      first.set('allow_anonymous', 'true')
    }
  }
  return all.filter((one) => one.get('port') !== '0').map((one) => new Map([...one, ...shared]))
}

function propertiesOf(listeners: readonly Listener[]): string[] {
  const named = listeners.map((one, at) => ({ one, name: at === 0 ? 'MQTT' : `MQTT${at + 1}` }))
  const list = (key: string, entryOf: (one: Listener, name: string) => string | false) => {
    const entries = named.map(({ one, name }) => entryOf(one, name)).filter(Boolean)
    return entries.length === 0 ? [] : [`${key}=${entries.join()}`]
  }
  const isExposed = listeners.some((one) => one.has('password_file') && !one.has('certfile'))
  return [
    ...list('listeners', (one, name) => `${name}://${addressOf(one)}`),
    ...list('samsa.listener.protocol.map', (_, name) => `${name}:mqtt`),
    ...list(
      'listener.security.protocol.map',
      (one, name) => `${name}:${one.has('certfile') ? 'SSL' : 'PLAINTEXT'}`,
    ),
    ...list(
      'samsa.mqtt.anonymous.listeners',
      (one, name) => one.get('allow_anonymous') === 'true' && name,
    ),
    ...(isExposed ? ['samsa.sasl.plain.without.tls.enable=true'] : []),
    ...named.flatMap(({ one, name }) => ownProperties(one, `listener.name.${name.toLowerCase()}.`)),
  ]
}

function addressOf(listener: Listener): string {
  const host = listener.get('bind_address') || '0.0.0.0'
  return `${host.includes(':') ? `[${host}]` : host}:${listener.get('port') ?? 1883}`
}

function ownProperties(listener: Listener, prefix: string): string[] {
  const {
    certfile,
    keyfile,
    cafile,
    max_connections: most,
    ...flags
  } = Object.fromEntries(listener)
  const lines: string[] = []
  const add = (...own: string[]) => lines.push(...own.map((line) => prefix + line))
  if (Number(most) > 0) add(`max.connections=${most}`)
  if (flags.protocol === 'websockets')
    lines.push('# Web pages need samsa.websocket.allowed.origins.')
  if (certfile === undefined) return lines
  lines.push(`# First: cat ${keyfile} ${certfile} > ${keyfile}.store`)
  add('ssl.keystore.type=PEM', `ssl.keystore.location=${keyfile}.store`)
  if (flags.require_certificate !== 'true') return lines
  add(
    'ssl.client.auth=required',
    'ssl.truststore.type=PEM',
    `ssl.truststore.location=${cafile ?? ''}`,
  )
  if (flags.use_identity_as_username === 'true')
    add('ssl.principal.mapping.rules=RULE:^(?:.*,)?CN=([^,]*).*$/$1/')
  return lines
}

function expiryOf(line: Line | undefined): number | null {
  if (line === undefined) return null
  const [, count, unit] = /^([1-9]\d{0,4})([hdwmy])$/.exec(line.value) ?? []
  if (count === undefined) throw new UsageError(`${line.where} needs a time such as 14d`)
  return Number(count) * unitHours[unit as keyof typeof unitHours] * 3_600_000
}

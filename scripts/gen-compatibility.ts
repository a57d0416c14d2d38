// Makes docs/COMPATIBILITY.md: which APIs of the Kafka protocol are served, in which versions, and
// where they differ, read from the handlers' registry and the headers of their files.
// `npm run gen` writes it; the tidy test checks that it is up to date.

import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { handlers } from '@samsa/broker/protocols/kafka/handlers/registry'
import { type ApiName, advertisedVersions, apis } from '@samsa/proto/kafka/apis'

const root = dirname(dirname(fileURLToPath(import.meta.url)))
export const compatibilityFile = join(root, 'docs/COMPATIBILITY.md')

const betweenNodes = 'only used between nodes, for which Samsa has its own protocol'

/** APIs without a schema in proto/kafka, with the reason. */
const outside = [
  ['4-7', 'LeaderAndIsr, StopReplica, UpdateMetadata, ControlledShutdown', 'removed in Kafka 4.0'],
  [
    '52-54, 56, 58, 59, 62, 63, 67, 70, 73, 82',
    'Vote, BeginQuorumEpoch, EndQuorumEpoch, AlterPartition, Envelope, FetchSnapshot, ' +
      'BrokerRegistration, BrokerHeartbeat, AllocateProducerIds, ControllerRegistration, ' +
      'AssignReplicasToDirs, UpdateRaftVoter',
    betweenNodes,
  ],
  ['83-87', 'the state of share groups', betweenNodes],
] as const

const byRoute = 'none: each route checks its own'
const carriers = [
  ['DescribeCluster', '`samsaManagement`', "RabbitMQ's management API, with its changes", byRoute],
  ['DescribeCluster', '`samsaRegistry`', "the schema registry's API, with its changes", byRoute],
  [
    'DescribeCluster',
    '`samsaMqtt`',
    "MQTT's sessions, users and retained messages",
    'Describe to list sessions, Alter to change; retained messages are checked by name',
  ],
  ['DescribeCluster', '`samsaMirrors`, `samsaBucket`', 'describe mirrors and backups', 'Describe'],
  ['DescribeCluster', '`samsaSource`', "what another cluster's mirror follows", 'DescribeConfigs'],
  [
    'AlterReplicaLogDirs',
    '`samsaMirror`, `samsaBucket`, `samsaStrays`',
    'change mirrors, backups and stray logs',
    'Alter',
  ],
  [
    'DescribeCluster',
    '`samsaOperation`',
    'every later operation, as a name and a body of JSON',
    'that of the operation',
  ],
]

export function compatibilityPage(): string {
  const served = new Set<ApiName>(handlers.map(({ api }) => api))
  const names = (Object.keys(apis) as ApiName[]).sort((a, b) => apis[a].key - apis[b].key)
  const servedRows = names.filter((name) => served.has(name)).map(servedRow)
  const missingRows = names.filter((name) => !served.has(name)).map(missingRow)
  const outsideRows = outside.map((cells) => `| ${cells.join(' | ')} |`)
  return `# Compatibility

<!-- Made by \`npm run gen\` from broker/protocols/kafka/handlers: change it there. -->

Samsa speaks the wire protocol of Apache Kafka 4.3.1. ApiVersions returns the versions of that
release for each served API, and leaves out the others, so that clients and tools can adapt.

## Served APIs

| key | API | versions | known differences |
|--:|--|--|--|
${servedRows.join('\n')}

As in Kafka, ApiVersions returns Produce from version 0 on, but versions below 3 are refused:
older librdkafka would otherwise turn compression off (KAFKA-18659).

## Other APIs

| keys | APIs | why they are not served |
|--|--|--|
${[...missingRows, ...outsideRows].join('\n')}

## Admin operations

Samsa's commands, console and operator need operations for which Kafka has no API. These travel
in tagged fields, which Kafka's clients never send and Kafka's brokers ignore, so they need no other
port or log-in. Each operation demands its own right, and its changes are in the audit log.

| API | field | operations | right on the cluster |
|--|--|--|--|
${carriers.map((cells) => `| ${cells.join(' | ')} |`).join('\n')}

A proxy that filters requests by their API must therefore not take DescribeCluster for read-only.

## Beyond the APIs

- **Records** have format 2 (magic 2) only, as in Kafka 4.
- **Tiered storage** is built in, with [a few differences](operating/backups.md#tiered-topics).
- **Coordinators** keep at most 50,000 groups per partition of \`__consumer_offsets\`, and 100,000
  transactional ids per partition of \`__transaction_state\`. More get POLICY_VIOLATION.
- **Client listeners** are PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL, with PLAIN, SCRAM-SHA-256,
  SCRAM-SHA-512 and OAUTHBEARER. Key stores and trust stores are JKS, PKCS12 or PEM.
- **ACLs** are those of Kafka's StandardAuthorizer. Java classes cannot be loaded.
- **OAUTHBEARER** accepts only signed tokens (KIP-768) with public keys: RS, PS and ES with 256,
  384 or 512 bits, and EdDSA. \`samsa.sasl.oauthbearer.allowed.urls\` must contain the URL of the
  keys, as Kafka's JVM property \`org.apache.kafka.sasl.oauthbearer.allowed.urls\`. Plain
  \`http:\` is only accepted for this machine.
- **KafkaJS** (2.2.4) with \`idempotent: true\` can lose an acknowledged record, with Kafka as with
  Samsa. After a lost response it gives the same sequence number to the next waiting \`send()\`,
  which the broker takes for a duplicate. Await each \`send()\` of a producer before the next, and
  repeat one that fails before sending others.
`
}

function servedRow(name: ApiName): string {
  const { key, name: shown } = apis[name]
  return `| ${key} | ${shown} | ${rangeOf(name)} | ${differences(name)} |`
}

function missingRow(name: ApiName): string {
  return `| ${apis[name].key} | ${apis[name].name} | not supported |`
}

function rangeOf(name: ApiName): string {
  const { min, max } = advertisedVersions(name)
  return min === max ? String(min) : `${min}-${max}`
}

const marker = 'Differs from Kafka:'

/** The text of a handler's header from the marker to its end. */
function differences(name: ApiName): string {
  const file = join('broker/protocols/kafka/handlers', `${kebabCase(name)}.ts`)
  const header = headerOf(readFileSync(join(root, file), 'utf8'))
  const at = header.indexOf(marker)
  if (at < 0) throw new Error(`${file} does not say '${marker}' in its header`)
  const said = header.slice(at + marker.length).trim()
  return /^nothing known\.?$/.test(said) ? 'none' : said.replaceAll('|', '\\|')
}

function headerOf(text: string): string {
  const lines: string[] = []
  for (const line of text.split('\n')) {
    if (!line.startsWith('//')) break
    lines.push(line.slice(2).trim())
  }
  return lines.join(' ')
}

function kebabCase(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
}

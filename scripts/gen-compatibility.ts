// Makes docs/reference/COMPATIBILITY.md: which APIs of the Kafka protocol are served, in which
// versions, and where they differ, read from the handlers' registry and the headers of their files.
// `npm run gen` writes it; the tidy test checks that it is up to date.

import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { handlers } from '@samsa/broker/protocols/kafka/handlers/registry'
import { type ApiName, advertisedVersions, apis } from '@samsa/proto/kafka/apis'

const root = dirname(dirname(fileURLToPath(import.meta.url)))
export const compatibilityFile = join(root, 'docs/reference/COMPATIBILITY.md')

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

const byRoute = 'checked separately for each route'
const carriers = [
  ['DescribeCluster', '`samsaManagement`', "RabbitMQ's management API, including writes", byRoute],
  ['DescribeCluster', '`samsaRegistry`', "the schema registry's API, including writes", byRoute],
  [
    'DescribeCluster',
    '`samsaMqtt`',
    "MQTT's sessions, users and retained messages",
    'Describe to list sessions, Alter to change; retained messages are checked by name',
  ],
  ['DescribeCluster', '`samsaMirrors`, `samsaBucket`', 'describe mirrors and backups', 'Describe'],
  [
    'DescribeCluster',
    '`samsaSource`',
    "the state that another cluster's mirror copies",
    'DescribeConfigs',
  ],
  [
    'AlterReplicaLogDirs',
    '`samsaMirror`, `samsaBucket`, `samsaStrays`',
    'change mirrors, backups and stray logs',
    'Alter',
  ],
  [
    'DescribeCluster',
    '`samsaOperation`',
    'all other operations, each as a name and a JSON body',
    'depends on the operation',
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

This page lists the Kafka APIs that Samsa supports, and how Samsa differs from Kafka. Samsa
implements the wire protocol of Apache Kafka 4.3.1. For each supported API, the ApiVersions response
lists the same versions as that release of Kafka. Unsupported APIs are left out of the response, so
that clients and tools can adapt.

## Served APIs

| key | API | versions | known differences |
|--:|--|--|--|
${servedRows.join('\n')}

As in Kafka, ApiVersions lists Produce from version 0, although versions below 3 are refused. If
version 0 were missing from the list, older releases of librdkafka would turn compression off
(KAFKA-18659).

## Other APIs

| keys | APIs | why they are not served |
|--|--|--|
${[...missingRows, ...outsideRows].join('\n')}

## Admin operations

Samsa's commands, console and operator need some operations for which Kafka has no API. These
operations are sent in tagged fields of ordinary Kafka requests, so they need no separate port or
authentication. Kafka's clients never send these fields, and Kafka's brokers ignore them. Each
operation requires its own permission, and changes are recorded in the audit log.

| API | field | operations | permission on the cluster |
|--|--|--|--|
${carriers.map((cells) => `| ${cells.join(' | ')} |`).join('\n')}

A DescribeCluster request can therefore change data. A proxy that filters requests by API must not
treat DescribeCluster as read-only.

## Beyond the APIs

- **Records** must have format 2 (magic 2), as in Kafka 4.
- **Tiered storage** is built in, with
  [a few differences](../operating/tiered-storage.md#differences-from-kafka).
- **Coordinators** keep at most 50,000 groups per partition of \`__consumer_offsets\`, and 100,000
  transactional ids per partition of \`__transaction_state\`. Requests for further groups or ids
  fail with POLICY_VIOLATION.
- **Client listeners** are PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL, with PLAIN, SCRAM-SHA-256,
  SCRAM-SHA-512 and OAUTHBEARER. Key stores and trust stores are JKS, PKCS12 or PEM.
- **ACLs** work as with Kafka's StandardAuthorizer. Samsa cannot load Java classes, such as a custom
  authorizer.
- **OAUTHBEARER** accepts only tokens that are verified with a public key (KIP-768). The algorithms
  are RS, PS and ES with 256, 384 or 512 bits, and EdDSA. The URL of the keys must be listed in
  \`samsa.sasl.oauthbearer.allowed.urls\`, which replaces Kafka's JVM property
  \`org.apache.kafka.sasl.oauthbearer.allowed.urls\`. A plain \`http:\` URL is accepted only if it
  points to the node's own machine.
- **KafkaJS** 2.2.4 with \`idempotent: true\` can lose an acknowledged record, both with Kafka and
  with Samsa. After a lost response, KafkaJS reuses the sequence number for the next waiting
  \`send()\`, and the broker then drops that batch as a duplicate. To avoid the loss, await each
  \`send()\` of a producer before the next, and retry a failed \`send()\` before you send others.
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

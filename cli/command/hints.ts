// Adds to an error of the client library what a user of the command line can do about it. The
// library's own messages name no commands or options, because the console shows them, too.

import { type HintKey, hintKeyOf } from '@samsa/kafka-client/client-error'
import { KafkaError } from '@samsa/kafka-client/errors'
import { MistypedNameError } from '../errors.ts'

const byKey: Readonly<Record<HintKey, string>> = {
  'connection-refused': 'name another broker with --bootstrap-server',
  'closed-at-once': 'see --command-config',
  'silent-address': 'name another with --bootstrap-server',
  'untrusted-broker': 'look at security.protocol and ssl.truststore.location of --command-config',
  'untrusted-client': 'look at ssl.keystore.location of --command-config',
  'wrong-host-name': 'give --bootstrap-server a host name that the certificate has',
  'no-bucket': "for development, run 'samsa dev --bucket DIR'",
  'no-table':
    "name a topic of 'samsa table list', without a namespace; " +
    "'samsa topic alter TOPIC -c table.enable=true' starts a table",
  'unreadable-partitions': "'samsa cluster status' shows what is down",
  'purge-unconfirmed': "see 'samsa group describe'",
  'unknown-mirror': "'samsa mirror status' lists them",
  'unknown-mqtt-client': "'samsa mqtt clients' lists them",
}

const grantHint = "an administrator grants them with 'samsa acl add'"

const byKafkaError: { readonly [N in KafkaError['kafkaError']]?: string } = {
  UNKNOWN_TOPIC_OR_PARTITION: "'samsa topic list' shows the topics, 'samsa topic create' makes one",
  TOPIC_ALREADY_EXISTS: '--if-not-exists accepts that',
  INVALID_REPLICATION_FACTOR: 'give a --replication-factor from 1 to the number of nodes',
  NON_EMPTY_GROUP: "'samsa group describe' names them",
  GROUP_ID_NOT_FOUND: "'samsa group list' shows the groups",
  MESSAGE_TOO_LARGE: "'samsa config set' changes it",
  OFFSET_OUT_OF_RANGE: "'samsa topic describe' shows the offsets that there are",
  NOT_ENOUGH_REPLICAS: "'samsa cluster status' shows what is down",
  // Without a majority of the controllers, a producer gets this instead of its id.
  COORDINATOR_LOAD_IN_PROGRESS: "if that lasts, 'samsa cluster status' shows what is down",
  TOPIC_AUTHORIZATION_FAILED: grantHint,
  GROUP_AUTHORIZATION_FAILED: grantHint,
  CLUSTER_AUTHORIZATION_FAILED: grantHint,
  THROTTLING_QUOTA_EXCEEDED:
    "a longer --request-timeout waits for it; 'samsa quota list' shows controller_mutation_rate",
}

/** The error's message, with the hint for the outermost cause that this message quotes. */
export function messageWithHint(error: Error): string {
  const { message } = error
  if (error instanceof MistypedNameError) return message
  for (let cause: unknown = error; cause instanceof Error; cause = cause.cause) {
    const at = message.indexOf(cause.message)
    const hint = at < 0 ? undefined : hintFor(cause)
    if (hint === undefined) continue
    const end = at + cause.message.length
    return `${message.slice(0, end)}; ${hint}${message.slice(end)}`
  }
  return message
}

function hintFor(error: Error): string | undefined {
  const key = hintKeyOf(error)
  if (key === 'connection-refused') return refusalHint(error.message)
  if (key !== undefined) return byKey[key]
  return error instanceof KafkaError ? byKafkaError[error.kafkaError] : undefined
}

/** Other ports are not tried: another cluster may listen there. */
function refusalHint(message: string): string {
  const [, host, port] = / (127\.0\.0\.1|localhost):(\d+)$/.exec(message) ?? []
  if (host === undefined) return byKey['connection-refused']
  return (
    `if other nodes of the cluster run, name one, as in --bootstrap-server ${host}:` +
    `${Number(port) + 1}; otherwise start a node ('samsa dev')`
  )
}

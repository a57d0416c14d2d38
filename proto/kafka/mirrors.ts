// Samsa's own tagged fields for mirrors (docs/guides/mirrors.md). DescribeCluster reports them, and
// AlterReplicaLogDirs changes them: it goes to a single broker, and needs ALTER on the cluster.

import { type Decoded, message } from '../wire/message.ts'
import {
  array,
  boolean,
  bytes,
  errorText,
  field,
  type Infer,
  type InferInput,
  int8,
  int16,
  int32,
  int64,
  nullable,
  string,
  struct,
  tagged,
  taggedStruct,
} from '../wire/types.ts'

export const mirrorsTag = 10_100
export const mirrorSourceTag = 10_110

const tls = {
  /** Empty for the defaults of Node, as are the other texts. */
  ca: bytes,
  crl: array(bytes),
  allowPartialTrustChain: boolean,
  key: bytes,
  cert: bytes,
  passphrase: string,
  minVersion: string,
  maxVersion: string,
  ciphers: string,
  checksHost: boolean,
}

/** How brokers connect to the source: keys as PEM, never as paths. No response has it. */
export const sourceAccess = message(
  { name: 'MirrorSourceAccess', versions: '0', flexible: '0+' },
  {
    tls: nullable(struct(tls)),
    logIn: nullable(
      struct({ mechanism: string, username: string, password: string, isToken: boolean }),
    ),
    /** For OAUTHBEARER, whose user and password are the client's id and secret. Needs level 2. */
    issuer: tagged(
      0,
      nullable(
        taggedStruct({
          url: string,
          scope: nullable(string),
          tls: struct(tls),
          extensions: array({ name: string, value: string }),
        }),
      ),
      { default: null },
    ),
  },
)
export type SourceAccess = Decoded<typeof sourceAccess>

const settings = {
  /** Bootstrap servers; empty for a deleted mirror that has left read-only topics. */
  source: field(string),
  pattern: field(string),
  /** For each broker; 0 is no limit. */
  bytesPerSecond: field(int64),
  /** Whether ACLs and quotas follow. */
  followsRights: field(boolean),
}

/** The end of a log that is to fail back. */
const tail = {
  topic: string,
  partition: int32,
  endOffset: int64,
  /** The source is known to have the same records below it. */
  commonEnd: int64,
  /** Where the log is cut: `commonEnd`, or lower if it must be copied again. */
  cutOffset: int64,
  /** No client can write to it any more. */
  isHeld: boolean,
  problem: nullable(errorText),
}
export type Tail = Infer<typeof tail>

export const mirrorChange = {
  /**
   * `plan` and `put` take the settings. `mirroring`, `paused`, `aborting` and `promoted` give
   * `topics` that state. `sync` brings this broker's part up to date, and `abort` ends its open
   * transactions in aborting topics. `finish` and `delete` end the mirror. The steps of a
   * failing back are in kafka-client/mirror/fail-back.ts.
   */
  action: string,
  name: string,
  ...settings,
  /** A versioned `sourceAccess`. */
  access: field(bytes),
  /** Added unless the cluster has a user of that name. */
  users: field(
    array({
      name: string,
      mechanism: int8,
      salt: bytes,
      storedKey: bytes,
      serverKey: bytes,
      iterations: int32,
    }),
  ),
  topics: field(array(string)),
  tails: tagged(0, array(tail)),
  /** Like `users`, for those whose passwords RabbitMQ or Mosquitto has hashed. */
  hashes: tagged(1, array({ name: string, algorithm: string, salt: bytes, digest: bytes })),
}
export type MirrorChange = Infer<typeof mirrorChange>
export type MirrorChangeInit = InferInput<typeof mirrorChange>

const partitionReport = {
  index: int32,
  /** The high watermark. */
  endOffset: int64,
  /** -1 until the source has answered. */
  sourceEndOffset: int64,
  openTransactions: int32,
  /** All that was appended is committed. */
  isCommitted: boolean,
  problem: nullable(errorText),
}
export type PartitionReport = Infer<typeof partitionReport>

/** What one broker knows of a mirror. */
const mirrorReport = {
  name: string,
  ...settings,
  /** All its topics are promoted, and nothing follows any more. */
  isFinished: boolean,
  problems: array(errorText),
  /** What the source has, and this cluster does not get. */
  leftOut: array(errorText),
  usersWithoutPassword: array(string),
  /** The partitions of `__consumer_offsets` whose groups the last round has covered. */
  groupPartitions: array(int32),
  /** What cannot be brought of these topics yet: a group's last offsets, or held records. */
  unsettled: array({ reason: errorText, topics: array(string) }),
  topics: array({
    name: string,
    state: string,
    reason: errorText,
    partitionCount: int32,
    /** Those that this broker leads. */
    partitions: array(partitionReport),
  }),
  /** Ids of the source, and of the clusters whose rights that follows, also through others. */
  rightsFrom: tagged(0, array(string)),
  /**
   * For a failing back: the settings that the source lacks, and the logs that this broker leads.
   */
  onlyHere: tagged(1, array(errorText)),
  tails: tagged(2, array(tail)),
}
export type MirrorReport = Infer<typeof mirrorReport>

export const mirrorsResponse = {
  errorCode: int16,
  errorMessage: nullable(errorText),
  groupPartitionCount: field(int32),
  mirrors: field(array(mirrorReport)),
}
export type MirrorsResponse = Infer<typeof mirrorsResponse>

/** What a mirror asks a Samsa that it follows, and that Kafka's requests do not tell. */
export const mirrorSourceQuery = { knownEdition: string }

export const mirrorSourceResponse = {
  /** UNSUPPORTED_VERSION until all brokers can answer Fetch with `samsaStored`. */
  errorCode: int16,
  /** Names the state of the metadata that the definitions are from. */
  edition: field(string),
  /** As records of the metadata; none if the edition is the known one. */
  definitions: field(array(bytes)),
  /** What the source's own mirrors follow would come back through them after its removal. */
  mirrorIds: field(array(string)),
  followedGroups: field(array(string)),
  mqttRules: field(string),
  /** Those of the internal topics and `_schemas` that can follow, and that the source has. */
  internalTopics: field(array(string)),
  /** What it has that no mirror brings, in words. */
  staying: field(array(errorText)),
  /**
   * One for each user. They tell neither names nor keys (broker/features/mirrors/source-users.ts).
   */
  passwordMarks: field(array(string)),
}
export type MirrorSourceResponse = Infer<typeof mirrorSourceResponse>

// The resources that the rights matrix uses: topics, groups, transactions and tokens. Of each kind,
// some have names that begin with `mine` and some do not. Created once; the requests change nothing
// that is visible in a response.

import { errorByCode } from '@samsa/proto/kafka/errors'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { waitFor } from '../conformance/wait.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { aclsOf, password, principals, userOf } from './principals.ts'

export const topics = ['mine', 'theirs']
/** Recreated before each request that deletes them. */
export const doomedTopics = ['mine-doomed', 'theirs-doomed']
/** Maps each group to the topic that its member reads. */
export const groupsOfMembers = {
  'mine-of-mine': 'mine',
  'mine-of-theirs': 'theirs',
  theirs: 'mine',
}
/** Transactions that stay open, each with a record in every topic. */
export const openTransactions = ['mine-open', 'theirs-open']
/** The first open transaction has pending offsets in this group. */
export const pendingGroup = 'mine-pending'

const deadlineMs = 60_000

export interface Producer {
  readonly producerId: number
  readonly producerEpoch: number
}

export interface World {
  readonly admin: KafkaClient
  readonly topicIds: Map<string, string>
  /** Producers of the open transactions. */
  readonly producers: Map<string, Producer>
}

const plainModule = 'org.apache.kafka.common.security.plain.PlainLoginModule'
const users = ['mine', 'theirs', ...principals.map(userOf)]
const patienceMs = '1800000'

/** Node configs, except the listeners: PLAINTEXT for the admin, SASL_PLAINTEXT for users. */
export const worldConfigs: Readonly<Record<string, string>> = {
  'sasl.enabled.mechanisms': 'PLAIN',
  'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${plainModule} required ${users
    .map((name) => `user_${name}="${password}"`)
    .join(' ')};`,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'delegation.token.secret.key': 'a secret',
  // Makes topic creation fail after authorization, so that nothing changes.
  'default.replication.factor': '3',
  // Responses list every partition of a topic, so keep them few.
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
  // Long timeouts, so that members need no heartbeats.
  'group.consumer.max.session.timeout.ms': patienceMs,
  'group.consumer.session.timeout.ms': patienceMs,
  'group.streams.max.session.timeout.ms': patienceMs,
  'group.streams.session.timeout.ms': patienceMs,
  'group.share.max.session.timeout.ms': patienceMs,
  'group.share.session.timeout.ms': patienceMs,
}

export async function logIn(client: KafkaClient, user: string): Promise<KafkaClient> {
  await client.send('saslHandshake', 1, { mechanism: 'PLAIN' })
  const authBytes = Buffer.from(`\0${user}\0${password}`)
  const { errorCode } = await client.send('saslAuthenticate', 2, { authBytes })
  if (errorCode !== 0) throw new Error(`${user} cannot log in: ${errorByCode(errorCode).name}`)
  return client
}

/** `connect` must connect to the SASL listener. */
export async function makeWorld(
  admin: KafkaClient,
  connect: () => Promise<KafkaClient>,
): Promise<World> {
  const world = { admin, topicIds: new Map<string, string>(), producers: new Map() }
  await makeTopics(world, topics)
  for (const groupId of [...topics, pendingGroup]) await commitOffsets(admin, groupId)
  for (const [groupId, topic] of Object.entries(groupsOfMembers)) {
    await joins(`${groupId}-consumers`, () =>
      admin.send('consumerGroupHeartbeat', 1, consumerJoin(`${groupId}-consumers`, topic)),
    )
    await joins(`${groupId}-streams`, () =>
      admin.send('streamsGroupHeartbeat', 0, streamsJoin(`${groupId}-streams`, topic)),
    )
    // Its topics are assigned in a later heartbeat, once their state is initialized.
    await until(`a share of ${topic}`, async () => {
      const request = shareJoin(`${groupId}-share`, topic)
      const { assignment } = await admin.send('shareGroupHeartbeat', 1, request)
      return (assignment?.topicPartitions.length ?? 0) > 0
    })
  }
  for (const transactionalId of openTransactions) await beginTransaction(world, transactionalId)
  await commitPending(world)
  const tokenIds: string[] = []
  for (const user of topics) tokenIds.push(await makeToken(await connect(), user))
  await giveRights(admin, tokenIds[0] ?? '', connect)
  return world
}

async function giveRights(
  admin: KafkaClient,
  tokenId: string,
  connect: () => Promise<KafkaClient>,
): Promise<void> {
  const creations = principals.flatMap((principal) => aclsOf(principal, tokenId))
  const { results } = await admin.send('createAcls', 3, { creations })
  for (const { errorCode } of results) succeeded('createAcls', errorCode)
  // The broker applies the ACLs a little later, all at once.
  const last = principals.at(-1)
  if (last === undefined) throw new Error('there are no principals')
  const client = await logIn(await connect(), userOf(last))
  await until('rights that hold', async () => {
    const { groups } = await client.send('describeGroups', 5, { groups: ['theirs'] })
    return groups[0]?.errorCode === 0
  })
  await client.close()
}

export async function makeTopics(world: World, names: readonly string[]): Promise<void> {
  const { admin, topicIds } = world
  const made = await admin.send('createTopics', 7, {
    topics: names.map((name) => ({
      name,
      numPartitions: 2,
      replicationFactor: 1,
      assignments: [],
      // Records may have any timestamp.
      configs: [{ name: 'retention.ms', value: '-1' }],
    })),
    timeoutMs: deadlineMs,
  })
  for (const { name, topicId, errorCode } of made.topics) {
    if (errorByCode(errorCode).name === 'TOPIC_ALREADY_EXISTS') continue
    succeeded(`createTopics of ${name}`, errorCode)
    topicIds.set(name, topicId)
  }
  // Wait until the broker knows the topics and they have leaders.
  await until('topics that are led', async () => {
    const told = await admin.send('metadata', 12, {
      topics: names.map((name) => ({ name })),
      allowAutoTopicCreation: false,
    })
    return told.topics.every(
      ({ errorCode, name, topicId, partitions }) =>
        errorCode === 0 &&
        topicIds.get(name ?? '') === topicId &&
        partitions.every((partition) => partition.errorCode === 0),
    )
  })
}

async function commitOffsets(admin: KafkaClient, groupId: string): Promise<void> {
  await until(`offsets of ${groupId}`, async () => {
    await admin.send('findCoordinator', 4, { coordinatorKeys: [groupId] })
    const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }]
    const response = await admin.send('offsetCommit', 9, {
      groupId,
      memberId: '',
      topics: topics.map((name) => ({ name, partitions })),
    })
    return response.topics.every((topic) => topic.partitions[0]?.errorCode === 0)
  })
}

async function joins(
  groupId: string,
  join: () => Promise<{ readonly errorCode: number }>,
): Promise<void> {
  await until(`a member of ${groupId}`, async () => (await join()).errorCode === 0)
}

/** Join request of a KIP-848 group's only member; repeating it rejoins as the same member. */
export function consumerJoin(groupId: string, topic: string) {
  return {
    groupId,
    memberId: 'member',
    memberEpoch: 0,
    rebalanceTimeoutMs: deadlineMs,
    subscribedTopicNames: [topic],
    topicPartitions: [],
  }
}

export function shareJoin(groupId: string, topic: string) {
  return { groupId, memberId: 'member', memberEpoch: 0, subscribedTopicNames: [topic] }
}

export function streamsJoin(groupId: string, topic: string) {
  const subtopology = {
    subtopologyId: 'only',
    sourceTopics: [topic],
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
  }
  return {
    groupId,
    memberId: 'member',
    memberEpoch: 0,
    endpointInformationEpoch: 0,
    rebalanceTimeoutMs: deadlineMs,
    processId: 'process',
    topology: { epoch: 0, subtopologies: [subtopology] },
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
  }
}

async function beginTransaction(world: World, transactionalId: string): Promise<void> {
  const { admin, producers } = world
  await until(`the producer of ${transactionalId}`, async () => {
    await admin.send('findCoordinator', 4, { keyType: 1, coordinatorKeys: [transactionalId] })
    const { errorCode, producerId, producerEpoch } = await admin.send('initProducerId', 4, {
      transactionalId,
      transactionTimeoutMs: 900_000,
    })
    producers.set(transactionalId, { producerId, producerEpoch })
    return errorCode === 0
  })
  await until(`the transaction ${transactionalId}`, async () => {
    const { responses } = await admin.send('produce', 12, {
      transactionalId,
      ...transactionalRecords(producerOf(world, transactionalId)),
    })
    return responses.every((topic) => topic.partitionResponses[0]?.errorCode === 0)
  })
}

export function producerOf({ producers }: World, transactionalId: string): Producer {
  const producer = producers.get(transactionalId)
  if (producer === undefined) throw new Error(`${transactionalId} has no producer`)
  return producer
}

/** The first record of a transaction; written only once, however often it is sent. */
function transactionalRecords(producer: Producer) {
  const records = encodeBatch([{ key: null, value: Buffer.from('v'), timestampMs: 1 }], {
    ...producer,
    baseSequence: 0,
    isTransactional: true,
  })
  return {
    acks: -1,
    timeoutMs: deadlineMs,
    topicData: topics.map((name) => ({ name, partitionData: [{ index: 0, records }] })),
  }
}

async function commitPending(world: World): Promise<void> {
  const [transactionalId = ''] = openTransactions
  const request = pendingOffsets(world)
  await until(`offsets of ${transactionalId}`, async () => {
    const { topics: responses } = await world.admin.send('txnOffsetCommit', 5, request)
    return responses.every((topic) => topic.partitions[0]?.errorCode === 0)
  })
}

export function pendingOffsets(world: World) {
  const [transactionalId = ''] = openTransactions
  const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }]
  return {
    transactionalId,
    groupId: pendingGroup,
    ...producerOf(world, transactionalId),
    topics: topics.map((name) => ({ name, partitions })),
  }
}

async function makeToken(stranger: KafkaClient, user: string): Promise<string> {
  const client = await logIn(stranger, user)
  const token = await client.send('createDelegationToken', 3, {
    ownerPrincipalType: null,
    ownerPrincipalName: null,
    renewers: [],
    maxLifetimeMs: -1,
  })
  succeeded('createDelegationToken', token.errorCode)
  await client.close()
  return token.tokenId
}

function succeeded(what: string, errorCode: number): void {
  if (errorCode !== 0) throw new Error(`${what}: ${errorByCode(errorCode).name}`)
}

function until(what: string, isDone: () => Promise<boolean>): Promise<boolean> {
  return waitFor(isDone, { what, timeoutMs: deadlineMs })
}

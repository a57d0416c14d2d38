// Creates the topics, ACLs and users of a test cluster as an ordinary client, and waits until every
// node knows them and all other nodes. Runs in the process of the first node.

import { delay } from '@samsa/base/timers'
import { aclProblem } from '@samsa/kafka-client/access/acl-problems'
import { type Acl, addAcls, clusterResource } from '@samsa/kafka-client/access/acls'
import { saltedCredential } from '@samsa/kafka-client/access/scram'
import { alterScram } from '@samsa/kafka-client/access/users'
import { Cluster } from '@samsa/kafka-client/cluster'
import { plainValue } from '@samsa/kafka-client/topics/config-units'
import { createTopics, type NewTopic } from '@samsa/kafka-client/topics/topics'
import type { Address } from '@samsa/proto/address'
import type { AclOptions, TopicOptions, UserOptions } from './types.ts'

export interface SetUp {
  /** In the order of their ids. */
  readonly brokers: readonly Address[]
  readonly topics: readonly (string | TopicOptions)[]
  readonly users: readonly UserOptions[]
  /** Logs in by SCRAM-SHA-256; null in a cluster without users. */
  readonly admin: UserOptions | null
  readonly timeoutMs: number
}

export interface SetUpResult {
  readonly error: string | null
}

const mechanisms = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
/** The fewest that SCRAM allows. */
const iterations = 4096
/** A change reaches all nodes within milliseconds. */
const pollMs = 5

export async function setUp(request: SetUp): Promise<SetUpResult> {
  const { brokers, users, admin, timeoutMs } = request
  const logIn = admin && { username: admin.name, password: admin.password, isToken: false }
  const cluster = new Cluster({
    bootstrap: brokers,
    requestTimeoutMs: timeoutMs,
    signal: AbortSignal.timeout(timeoutMs),
    security: { tls: null, logIn: logIn && { ...logIn, mechanism: 'SCRAM-SHA-256' } },
  })
  try {
    const topics = request.topics.map(newTopic)
    const outcomes = topics.length === 0 ? [] : await createTopics(cluster, topics, false)
    for (const { error } of outcomes) if (error !== undefined) throw error
    const acls = users.flatMap(aclsOf)
    const [problem] = acls.flatMap((acl) => aclProblem(acl) ?? [])
    if (problem !== undefined) return { error: problem }
    await addAcls(cluster, acls)
    await Promise.all(users.map((user) => addUser(cluster, user)))
    await until(cluster, async () => {
      await cluster.refresh([])
      return cluster.brokers.length === brokers.length
    })
    for (const { id } of cluster.brokers) await until(cluster, () => knowsAll(cluster, id, request))
    return { error: null }
  } catch (error) {
    const late = `the nodes did not have their topics and users within ${timeoutMs} ms`
    return { error: cluster.signal.aborted ? late : (error as Error).message }
  } finally {
    cluster.close()
  }
}

function newTopic(topic: string | TopicOptions): NewTopic {
  const options: TopicOptions = typeof topic === 'string' ? { name: topic } : topic
  const { name, partitions = -1, replicationFactor = -1 } = options
  const configs = Object.entries(options.configs ?? {}).map(
    ([key, value]) => [key, plainValue(key, String(value))] as const,
  )
  return { name, partitions, replicationFactor, assignments: [], configs }
}

function aclsOf({ name, acls = [] }: UserOptions): Acl[] {
  return acls.flatMap((acl) =>
    acl.operations.map((operation) => ({
      ...resourceOf(acl),
      patternType: acl.prefixed === true ? 'prefixed' : 'literal',
      principal: `User:${name}`,
      host: '*',
      operation,
      permission: 'allow',
    })),
  )
}

function resourceOf(acl: AclOptions): Pick<Acl, 'resourceType' | 'resourceName'> {
  if ('topic' in acl) return { resourceType: 'topic', resourceName: acl.topic }
  if ('group' in acl) return { resourceType: 'group', resourceName: acl.group }
  if ('cluster' in acl) return { resourceType: 'cluster', resourceName: clusterResource }
  return { resourceType: 'transactional-id', resourceName: acl.transactionalId }
}

async function addUser(cluster: Cluster, { name, password }: UserOptions): Promise<void> {
  // A request may name a user only once.
  for (const mechanism of mechanisms) {
    const credential = await saltedCredential(mechanism, password, iterations)
    await alterScram(cluster, name, { set: [credential], remove: [] })
  }
}

/** Nodes apply changes in order, so one that knows the users knows the ACLs, too. */
async function knowsAll(cluster: Cluster, id: number, request: SetUp): Promise<boolean> {
  const { response: metadata } = await cluster.toBroker(id, 'metadata', {
    topics: request.topics.map((topic) => ({ name: newTopic(topic).name })),
    allowAutoTopicCreation: false,
    includeClusterAuthorizedOperations: false,
    includeTopicAuthorizedOperations: false,
  })
  const hasLeaders = metadata.topics.every(
    ({ errorCode, partitions }) => errorCode === 0 && partitions.every((one) => one.leaderId >= 0),
  )
  if (!hasLeaders || metadata.brokers.length < request.brokers.length) return false
  if (request.users.length === 0) return true
  const users = request.users.map(({ name }) => ({ name }))
  const { response } = await cluster.toBroker(id, 'describeUserScramCredentials', { users })
  const known = response.results.filter((one) => one.credentialInfos.length === mechanisms.length)
  return known.length === users.length
}

async function until(cluster: Cluster, holds: () => Promise<boolean>): Promise<void> {
  while (!(await cluster.retrying(holds))) await delay(pollMs, cluster.signal)
}

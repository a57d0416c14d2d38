// Admin requests of the chaos harness: creates topics, finds leaders, moves replicas. Tries all
// nodes in turn until one succeeds or the timeout expires.

import { errorByCode, errorCodes } from '@samsa/proto/kafka/errors'
import type { ClusterNode } from '../conformance/cluster-node.ts'
import { waitFor } from '../conformance/wait.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { connectWithin, within } from './deadline.ts'

const requestMs = 5_000
// Long enough for a new voter to catch up.
const responseMs = 20_000

export interface AdminTarget {
  readonly host: string
  readonly port: number
  readonly isRunning: boolean
}

export interface PartitionStatus {
  readonly partition: number
  readonly leader: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
}

export interface QuorumStatus {
  readonly leader: number
  readonly voters: readonly number[]
  readonly observers: readonly number[]
}

export class Admin {
  readonly #nodes: readonly AdminTarget[]
  readonly #topicConfigs: Record<string, string>

  /** `topicConfigs` are for all topics that it creates. */
  constructor(nodes: readonly AdminTarget[], topicConfigs: Record<string, string> = {}) {
    this.#topicConfigs = topicConfigs
    this.#nodes = nodes
  }

  /** Creates a topic and waits until all its replicas are in sync. */
  async createTopic(topic: string, partitions: number, configs: Record<string, string> = {}) {
    await this.decideTopic(topic, partitions, configs)
    await this.partitionsWhere(topic, 60_000, (all) =>
      all.every(({ leader, isr, replicas }) => leader >= 0 && isr.length === replicas.length),
    )
  }

  /** Creates a topic without waiting for its replicas. */
  async decideTopic(topic: string, partitions: number, configs: Record<string, string> = {}) {
    await this.#call(60_000, `topic ${topic}`, async (client) => {
      const response = await client.send('createTopics', 7, {
        topics: [
          {
            name: topic,
            numPartitions: partitions,
            replicationFactor: -1,
            assignments: [],
            configs: Object.entries({ ...this.#topicConfigs, ...configs }).map(([name, value]) => ({
              name,
              value,
            })),
          },
        ],
        timeoutMs: requestMs,
      })
      const code = response.topics[0]?.errorCode ?? -1
      // An earlier attempt may have succeeded without a response.
      if (code !== errorCodes.TOPIC_ALREADY_EXISTS) throwIfFailed(code)
    })
  }

  /** Sets a config of a topic; null removes it. */
  async configure(topic: string, name: string, value: string | null): Promise<void> {
    await this.#call(60_000, `${name} of ${topic}`, async (client) => {
      const configs = [{ name, configOperation: value === null ? 1 : 0, value }]
      const { responses } = await client.send('incrementalAlterConfigs', 1, {
        resources: [{ resourceType: 2, resourceName: topic, configs }],
        validateOnly: false,
      })
      throwIfFailed(responses[0]?.errorCode ?? -1)
    })
  }

  /**
   * Waits until the partitions of a topic match the condition on every running node, as one that
   * was cut off may return outdated metadata. Returns the partitions.
   */
  async partitionsWhere(
    topic: string,
    patienceMs: number,
    isNeeded: (partitions: readonly PartitionStatus[]) => boolean,
  ): Promise<readonly PartitionStatus[]> {
    let last: readonly PartitionStatus[] = []
    try {
      return await waitFor(
        async () => {
          for (const node of this.#nodes.filter(({ isRunning }) => isRunning)) {
            last = await new Admin([node]).partitions(topic, 2_000).catch(() => [])
            if (last.length === 0 || !isNeeded(last)) return undefined
          }
          return last
        },
        { what: 'the partitions to be as wanted', timeoutMs: patienceMs },
      )
    } catch (error) {
      const shown = last.map(
        ({ partition, leader, isr, replicas }) =>
          `${partition}: leader ${leader}, isr ${isr.join(' ')} of ${replicas.join(' ')}`,
      )
      throw new Error(`${String(error)}: ${shown.join('; ')}`, { cause: error })
    }
  }

  partitions(topic: string, patienceMs = 10_000): Promise<PartitionStatus[]> {
    return this.#call(patienceMs, 'metadata', async (client) => {
      const response = await client.send('metadata', 9, {
        topics: [{ name: topic }],
        allowAutoTopicCreation: false,
        includeClusterAuthorizedOperations: false,
        includeTopicAuthorizedOperations: false,
      })
      const found = response.topics[0]
      throwIfFailed(found?.errorCode ?? -1)
      return (found?.partitions ?? []).map((partition) => ({
        partition: partition.partitionIndex,
        leader: partition.leaderId,
        replicas: partition.replicaNodes,
        isr: partition.isrNodes,
      }))
    })
  }

  /** Of all partitions: it changes with each new leader. */
  leaderEpochSum(): Promise<number> {
    return this.#call(30_000, 'metadata', async (client) => {
      const { topics } = await client.send('metadata', 9, {
        topics: null,
        allowAutoTopicCreation: false,
        includeClusterAuthorizedOperations: false,
        includeTopicAuthorizedOperations: false,
      })
      const all = topics.flatMap(({ partitions }) => partitions)
      return all.reduce((sum, { leaderEpoch }) => sum + leaderEpoch, 0)
    })
  }

  quorum(patienceMs = 10_000): Promise<QuorumStatus> {
    return this.#call(patienceMs, 'the quorum', async (client) => {
      const response = await client.send('describeQuorum', 2, {
        topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
      })
      throwIfFailed(response.errorCode)
      const status = response.topics[0]?.partitions[0]
      throwIfFailed(status?.errorCode ?? -1)
      if (status === undefined || status.leaderId < 0) throw new Error('the quorum has no leader')
      return {
        leader: status.leaderId,
        voters: status.currentVoters.map(({ replicaId }) => replicaId),
        observers: status.observers.map(({ replicaId }) => replicaId),
      }
    })
  }

  /** Elects the preferred replicas that are in sync. */
  electPreferred(patienceMs = 10_000): Promise<void> {
    return this.#call(patienceMs, 'an election', async (client) => {
      const request = { electionType: 0, topicPartitions: null, timeoutMs: requestMs }
      throwIfFailed((await client.send('electLeaders', 2, request)).errorCode)
    })
  }

  reassign(
    topic: string,
    replicas: ReadonlyMap<number, readonly number[]>,
    patienceMs = 10_000,
  ): Promise<void> {
    return this.#call(patienceMs, 'a reassignment', async (client) => {
      const response = await client.send('alterPartitionReassignments', 1, {
        timeoutMs: requestMs,
        allowReplicationFactorChange: true,
        topics: [
          {
            name: topic,
            partitions: [...replicas].map(([partitionIndex, wanted]) => ({
              partitionIndex,
              replicas: [...wanted],
            })),
          },
        ],
      })
      throwIfFailed(response.errorCode)
      for (const { partitions } of response.responses) {
        for (const { errorCode } of partitions) throwIfFailed(errorCode)
      }
    })
  }

  /** Ids of registered brokers that are not fenced. */
  brokers(patienceMs = 10_000): Promise<number[]> {
    return this.#call(patienceMs, 'the brokers', async (client) => {
      const request = { includeClusterAuthorizedOperations: false, endpointType: 1 }
      const response = await client.send('describeCluster', 1, request)
      throwIfFailed(response.errorCode)
      return response.brokers.map(({ brokerId }) => brokerId)
    })
  }

  /** Adds a running controller to the voters. */
  addVoter(node: ClusterNode, patienceMs = 60_000): Promise<void> {
    const { id, host, directoryId } = node
    const listeners = [{ name: 'CONTROLLER', host, port: node.controllerPort }]
    return this.#call(patienceMs, `voter ${id}`, async (client) => {
      const response = await client.send('addRaftVoter', 0, {
        clusterId: null,
        timeoutMs: 30_000,
        voterId: id,
        voterDirectoryId: directoryId,
        listeners,
      })
      // An earlier attempt may have succeeded without a response.
      if (response.errorCode !== errorCodes.DUPLICATE_VOTER) throwIfFailed(response.errorCode)
    })
  }

  removeVoter(node: ClusterNode, patienceMs = 60_000): Promise<void> {
    const { id, directoryId } = node
    return this.#call(patienceMs, `the removal of voter ${id}`, async (client) => {
      const response = await client.send('removeRaftVoter', 0, {
        clusterId: null,
        voterId: id,
        voterDirectoryId: directoryId,
      })
      if (response.errorCode !== errorCodes.VOTER_NOT_FOUND) throwIfFailed(response.errorCode)
    })
  }

  /** The group's committed offsets by partition; retries while its coordinator does not respond. */
  committed(group: string, topic: string, partitions: readonly number[], patienceMs = 30_000) {
    return this.#call(patienceMs, `the offsets of ${group}`, async (client) => {
      const response = await client.send('offsetFetch', 7, {
        groupId: group,
        topics: [{ name: topic, partitionIndexes: [...partitions] }],
        requireStable: false,
      })
      throwIfFailed(response.errorCode)
      const found = response.topics[0]?.partitions ?? []
      for (const { errorCode } of found) throwIfFailed(errorCode)
      return new Map(found.map((one) => [one.partitionIndex, Number(one.committedOffset)]))
    })
  }

  /** The coordinator of a group. */
  coordinator(group: string, patienceMs = 30_000): Promise<number> {
    return this.#call(patienceMs, `the coordinator of ${group}`, async (client) => {
      const response = await client.send('findCoordinator', 4, { coordinatorKeys: [group] })
      throwIfFailed(response.coordinators[0]?.errorCode ?? -1)
      return response.coordinators[0]?.nodeId ?? -1
    })
  }

  async #call<T>(
    patienceMs: number,
    what: string,
    question: (client: KafkaClient) => Promise<T>,
  ): Promise<T> {
    let turn = 0
    let reason: unknown
    const found = await waitFor(
      async () => {
        const node = this.#nodes[turn++ % this.#nodes.length]
        if (node === undefined || !node.isRunning) return undefined
        try {
          const client = await connectWithin(node, 500)
          try {
            return { value: await within(Math.min(responseMs, patienceMs), question(client)) }
          } finally {
            void client.close()
          }
        } catch (error) {
          reason = error
          return undefined
        }
      },
      { what, timeoutMs: patienceMs },
    ).catch((error) => {
      throw new Error(`${String(error)}: ${String(reason)}`, { cause: error })
    })
    return found.value
  }
}

function throwIfFailed(errorCode: number): void {
  if (errorCode !== 0) throw new Error(errorByCode(errorCode).name)
}

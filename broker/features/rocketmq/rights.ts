// One request of either protocol: translates RocketMQ's names to the rights that they need.

import type { TopicImage } from '@samsa/controller/image'
import { topicNameProblem } from '@samsa/controller/topic-names'
import { refuse } from '@samsa/proto/rocketmq/codes'
import type { Operation } from '../../access/authorization/acl.ts'
import { Caller, type Identity } from '../../protocols/shared/rules/caller.ts'
import type { ConnectionQuota, RequestQuota } from '../../protocols/shared/rules/quota.ts'
import { ensureTopic, refuseInternal, topicForUse } from '../../protocols/shared/rules/topics.ts'
import { nameCharsMax } from './limits.ts'
import type { Queue } from './messages/locator.ts'
import { defaultTopic, groupOfRetries, topicNameOf } from './messages/names.ts'
import type { RocketMq } from './rocketmq.ts'

/** The name of a group or a client. */
export function checkedName(what: string, name: unknown): string {
  if (typeof name === 'string' && name !== '' && name.length <= nameCharsMax) return name
  return refuse('INVALID_PARAMETER', `${what} must have 1 to ${nameCharsMax} characters`)
}

export function isPaused({ services }: RocketMq, group: string): boolean {
  return services.sharePartitions.settingsOf(group).limits?.isPaused === true
}

export class Rights {
  readonly rocketMq: RocketMq
  readonly caller: Caller
  readonly quota: RequestQuota

  constructor(
    { rocketMq, quota }: { readonly rocketMq: RocketMq; readonly quota: ConnectionQuota },
    identity: Identity,
    request: string,
  ) {
    this.rocketMq = rocketMq
    this.caller = new Caller(rocketMq.services, identity, `rocketmq.${request}`)
    this.quota = quota.of(identity.principal)
  }

  /** The group, if the caller has this right to it. */
  group(operation: Operation, name: unknown): string {
    const group = checkedName('a group', name)
    this.caller.require(operation, 'GROUP', group)
    return group
  }

  /**
   * Checks the right to the topic with this name of RocketMQ's, and returns its name in the
   * cluster. As in RocketMQ, the members of a group may read and write its retries.
   */
  topicName(operation: Operation, name: string): string {
    const topic = topicNameOf(name)
    const problem = topicNameProblem(topic)
    if (problem !== null) refuse('INVALID_PARAMETER', problem)
    const group = groupOfRetries(name)
    if (group !== null && operation === 'DESCRIBE') this.group('DESCRIBE', group)
    else if (group !== null && ['READ', 'WRITE'].includes(operation)) this.group('READ', group)
    else this.caller.require(operation, 'TOPIC', topic)
    return topic
  }

  topic(operation: Operation, name: string): TopicImage {
    const topic = this.rocketMq.services
      .metadata()
      .topicsByName.get(this.topicName(operation, name))
    return topic ?? refuse('TOPIC_NOT_EXIST', `the topic ${name} does not exist`)
  }

  demandWrite(name: string): void {
    const topic = this.topicName('WRITE', name)
    refuseInternal(this.rocketMq.services, topic)
    if (topic === defaultTopic) refuse('NO_PERMISSION', `only brokers write to the topic ${topic}`)
    this.rocketMq.topics.demand('write', name)
  }

  /** Refuses a pull of a paused group, or of a topic that is closed to consumers. */
  demandPull(group: string, name: string): void {
    if (isPaused(this.rocketMq, group)) {
      refuse('NO_PERMISSION', `the group ${group} is paused: updateSubGroup -s true resumes it`)
    }
    this.rocketMq.topics.demand('read', name)
  }

  /** Creates a missing topic if auto.create.topics.enable and the caller's ACLs allow that. */
  async topicOrNew(name: string, partitions: number): Promise<TopicImage> {
    const { services, topics } = this.rocketMq
    const ensured = await topicForUse(services, this, topics.wanted(name, partitions))
    return ensured?.topic ?? refuse('TOPIC_NOT_EXIST', `the topic ${name} does not exist`)
  }

  /** Finds or creates a group's topic of retries or dead letters. Checks no rights. */
  async groupTopic(name: string): Promise<TopicImage> {
    const { services, topics } = this.rocketMq
    const ensuring = () => ensureTopic(services, this, topics.wanted(name, 1), { isGranted: true })
    return topics.find(name) ?? (await ensuring()).topic
  }
}

export function queueOf(topic: TopicImage, partition: number): Queue {
  if (topic.partitions[partition] !== undefined) return { topic, partition }
  const last = topic.partitions.length - 1
  return refuse('INVALID_PARAMETER', `${topic.name} has the queues 0 to ${last}, not ${partition}`)
}

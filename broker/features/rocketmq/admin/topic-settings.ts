// What updateTopic asks for, as partitions and configs. Refuses all that a topic cannot do. Pure.

import { rocketMqChecksTopic, rocketMqPermissionConfig } from '@samsa/controller/topic-names'
import { refuse } from '@samsa/proto/rocketmq/codes'
import { permissionNames, permissions } from '../cluster/topics.ts'
import { checksMax } from '../limits.ts'

/** With the names of RocketMQ's TopicConfig. */
export interface AskedTopic {
  readonly readQueueNums: number
  readonly writeQueueNums: number
  readonly perm: number
  readonly topicSysFlag: number
  /** Such as `+message.type=FIFO,-reserve.time`. */
  readonly attributes: string
}

export interface TopicSettings {
  readonly partitions: number
  /** Null removes the topic's own value. */
  readonly configs: ReadonlyMap<string, string | null>
}

/** It only lets producers create other topics from this one. */
const inherit = 1
const hourMs = 3_600_000

const invalid = (text: string) => refuse('INVALID_PARAMETER', text)

export function settingsOf(asked: AskedTopic): TopicSettings {
  const { readQueueNums, writeQueueNums, perm, topicSysFlag, attributes } = asked
  if (readQueueNums !== writeQueueNums) {
    invalid('every queue is for reading and writing: give -r and -w the same number')
  }
  if (writeQueueNums < 1 || writeQueueNums !== (writeQueueNums | 0)) {
    invalid('a topic needs at least 1 queue')
  }
  const permission =
    permissionNames.get(perm - (perm & inherit)) ??
    invalid('the permission must be 6, 4 for reading only, 2 for writing only, or 0')
  if (topicSysFlag !== 0) invalid('Samsa has no unit topics: leave out -u and -s')
  const changes = attributes.split(',').filter((one) => one !== '')
  const configs = new Map(changes.flatMap(configsOf))
  configs.set(rocketMqPermissionConfig, (perm & ~inherit) === permissions.both ? null : permission)
  return { partitions: writeQueueNums, configs }
}

function configsOf(attribute: string): [string, string | null][] {
  const delays: [string, string] = ['queue.enable', 'true']
  if (attribute === '+message.type=DELAY') return [delays]
  if (attribute === '+message.type=TRANSACTION' || attribute === '+message.type=MIXED') {
    return [
      delays,
      ['delivery.questions.topic', rocketMqChecksTopic],
      ['delivery.questions.max', String(checksMax)],
    ]
  }
  if (/^(\+message\.type=(NORMAL|FIFO|UNSPECIFIED)|-message\.type)$/.test(attribute)) return []
  if (attribute === '+queue.type=SimpleCQ') return []
  if (attribute === '+cleanup.policy=DELETE') return [['cleanup.policy', 'delete']]
  if (/^(-reserve\.time|\+reserve\.time=-1)$/.test(attribute)) return [['retention.ms', null]]
  const [, hours] = /^\+reserve\.time=([1-9]\d{0,8})$/.exec(attribute) ?? []
  if (hours !== undefined) return [['retention.ms', String(Number(hours) * hourMs)]]
  return invalid(
    `Samsa does not support the attribute ${attribute}. It has message.type (NORMAL, FIFO, DELAY, ` +
      'TRANSACTION, MIXED) and reserve.time (hours); `samsa topic alter` sets other configs',
  )
}

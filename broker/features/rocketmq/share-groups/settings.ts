// The settings of a group of gRPC or POP consumers, which are a share group's configs. A group gets
// RocketMQ's defaults as configs of its own when it is first used, so that they can be seen and
// changed, and hold for every leader.

import { configOverrides } from '@samsa/controller/image'
import { topicNameProblem } from '@samsa/controller/topic-names'
import { refuse } from '@samsa/proto/rocketmq/codes'
import { retryDelayMsMax } from '../../../config/retry-delays.ts'
import { servesShareGroups } from '../../../protocols/shared/group-features.ts'
import { changeConfigs } from '../../../protocols/shared/rules/changes.ts'
import { reconsumeTimesDefault } from '../limits.ts'
import { deadLetterPrefix, topicNameOf } from '../messages/names.ts'
import type { Rights } from '../rights.ts'
import type { RocketMq } from '../rocketmq.ts'
import { deadLettersKey } from './kind.ts'

export const delaysKey = 'share.retry.delays'
export const orderKey = 'share.delivery.order'

export interface GroupSettings {
  readonly isOrdered: boolean
  /** Never empty. The last one repeats. */
  readonly delaysMs: readonly number[]
  readonly attemptsMax: number
}

export function ownConfigs({ services }: RocketMq, group: string): ReadonlyMap<string, string> {
  return configOverrides(services.metadata(), 'group', group)
}

/** Throws unless a share group of RocketMQ's consumers can have this name. */
export function checkShareable({ services }: RocketMq, group: string): void {
  if (!servesShareGroups(services)) {
    refuse('ILLEGAL_OPERATION', 'gRPC and POP consumers need share.version=1: finalize the upgrade')
  }
  if (services.metadata().queuesByGroup.has(group)) {
    refuse('INVALID_PARAMETER', `${group} is the group of an AMQP queue: name another group`)
  }
  const problem = topicNameProblem(topicNameOf(deadLetterPrefix + group))
  if (problem !== null) refuse('INVALID_PARAMETER', `for the group's dead letters: ${problem}`)
}

/** Also of a group that is not set up yet. */
export function settingsOf(rocketMq: RocketMq, group: string): GroupSettings {
  const { isOrdered, retryDelaysMs, deliveryCountLimit } =
    rocketMq.services.sharePartitions.settingsOf(group)
  const own = ownConfigs(rocketMq, group)
  const isSet = own.has(delaysKey) || own.has(deadLettersKey)
  const delaysMs = retryDelaysMs ?? stepsOf(rocketMq.config.delayLevelsMs, reconsumeTimesDefault)
  const attemptsMax = isSet ? Math.min(deliveryCountLimit, 2 ** 31 - 1) : delaysMs.length + 1
  return { isOrdered, delaysMs, attemptsMax }
}

/** The last of `delaysMs` repeats. */
export function stepsOf(delaysMs: readonly number[], count: number): number[] {
  return Array.from({ length: count }, (_, at) =>
    Math.min(Math.max(1, delaysMs[at] ?? delaysMs.at(-1) ?? 0), retryDelayMsMax),
  )
}

export function delaysText(delaysMs: readonly number[]): string {
  const units = Object.entries({ h: 3_600_000, m: 60_000, s: 1_000 })
  const textOf = (ms: number) => {
    const [name, size] = units.find(([, one]) => ms % one === 0) ?? ['ms', 1]
    return `${ms / size}${name}`
  }
  return delaysMs.map(textOf).join()
}

/** A group that names its dead-letter topic counts as set up. Configs that it has stay. */
export async function setUp(call: Rights, group: string): Promise<void> {
  const { rocketMq } = call
  const deadLetters = deadLetterPrefix + group
  const named = ownConfigs(rocketMq, group).get(deadLettersKey)
  if (named !== undefined) {
    // `mqadmin deleteSubGroup` deletes it.
    if (named === topicNameOf(deadLetters)) await call.groupTopic(deadLetters)
    return
  }
  const { name } = await call.groupTopic(deadLetters)
  const own = ownConfigs(rocketMq, group)
  const defaults = Object.entries({
    [deadLettersKey]: name,
    'errors.deadletterqueue.copy.record.enable': 'true',
    [delaysKey]: delaysText(settingsOf(rocketMq, group).delaysMs),
    'share.isolation.level': 'read_committed',
  })
  await configure(call, group, new Map(defaults.filter(([key]) => !own.has(key))))
}

/** Null deletes a config. Resolves once this node knows the change. */
export async function configure(
  call: Rights,
  group: string,
  configs: ReadonlyMap<string, string | null>,
): Promise<void> {
  const own = ownConfigs(call.rocketMq, group)
  const changes = Array.from(configs, ([name, value]) => ({ name, value })).filter(
    ({ name, value }) => (own.get(name) ?? null) !== value,
  )
  if (changes.length === 0) return
  await changeConfigs(call.rocketMq.services, call.caller, { type: 'group', name: group }, changes)
}

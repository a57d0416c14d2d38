// RocketMQ's config of a group. Samsa stores the pause, and the order and the retries, which as in
// RocketMQ concern only gRPC consumers. It refuses other settings that would matter. Pure.

import { refuse } from '@samsa/proto/rocketmq/codes'
import { retryDelaysMax } from '../../../config/retry-delays.ts'
import { reconsumeTimesDefault } from '../limits.ts'
import { type GroupSettings, stepsOf } from '../share-groups/settings.ts'

/** With the names of RocketMQ's SubscriptionGroupConfig: the value, and what to do instead. */
const fixed: Readonly<Record<string, readonly [boolean | number, string]>> = {
  retryQueueNums: [1, 'the retries of a group have one queue'],
  brokerId: [0, 'there are no slaves to read from'],
  whichBrokerWhenConsumeSlowly: [1, 'there are no slaves to read from'],
  notifyConsumerIdsChangedEnable: [true, 'consumers are always told of each other'],
  groupSysFlag: [0, 'there are no units'],
  consumeTimeoutMinute: [15, "set the consumer's consumeTimeout"],
}

export function groupConfigOf(groupName: string, settings: GroupSettings): object {
  const values = Object.entries(fixed).map(([name, [value]]) => [name, value])
  const open = { consumeBroadcastEnable: true, consumeFromMinEnable: true }
  return {
    groupName,
    ...open,
    ...Object.fromEntries(values),
    consumeMessageOrderly: settings.isOrdered,
    retryMaxTimes: settings.attemptsMax - 1,
    groupRetryPolicy: { type: 'CUSTOMIZED', customizedRetryPolicy: { next: settings.delaysMs } },
  }
}

function unsupported(what: string, fix: string): never {
  return refuse('INVALID_PARAMETER', `Samsa does not support ${what}: ${fix}`)
}

/** Any consumeBroadcastEnable and consumeFromMinEnable pass: mqadmin sends false by default. */
export function askedSettings(
  config: Record<string, unknown>,
  levelsMs: readonly number[],
): Omit<GroupSettings, 'attemptsMax'> {
  for (const [name, [value, fix]] of Object.entries(fixed)) {
    if ((config[name] ?? value) !== value) unsupported(`another ${name} than ${value}`, fix)
  }
  if (Object.keys(Object(config.attributes)).length > 0) {
    unsupported('attributes of a group', 'leave them out')
  }
  const count = config.retryMaxTimes ?? reconsumeTimesDefault
  if (!isWhole(count) || count < 1 || count > retryDelaysMax) {
    unsupported('this retryMaxTimes', `choose 1 to ${retryDelaysMax}`)
  }
  const delaysMs = delaysOf(Object(config.groupRetryPolicy), count) ?? levelsMs
  if (!Array.isArray(delaysMs) || delaysMs.length === 0 || !delaysMs.every(isWhole)) {
    unsupported('this groupRetryPolicy', 'its delays must be whole numbers of milliseconds')
  }
  return { isOrdered: config.consumeMessageOrderly === true, delaysMs: stepsOf(delaysMs, count) }
}

const isWhole = (value: unknown): value is number => Number.isSafeInteger(value)

function delaysOf(policy: Record<string, unknown>, count: number): unknown {
  if (policy.type !== 'EXPONENTIAL') return Object(policy.customizedRetryPolicy).next
  const { initial = 5_000, max = 7_200_000, multiplier = 2 } = Object(policy.exponentialRetryPolicy)
  if (![initial, max, multiplier].every(isWhole)) return []
  return Array.from({ length: count }, (_, at) => Math.min(max, initial * multiplier ** at))
}

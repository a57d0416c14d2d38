// The rates and figures of the one broker, which are those of all nodes together, in the forms that
// mqadmin, rocketmq-dashboard and rocketmq-exporter parse.

import { refuse } from '@samsa/proto/rocketmq/codes'
import { brokerVersion } from '@samsa/proto/rocketmq/command'
import { type Call, jsonReply, type Reply } from '../remoting/call.ts'
import { isSecondOfRoute } from './cluster.ts'
import { seriesMax } from './limits.ts'
import { byFullness } from './node/admin.ts'
import type { Figures, Runtime } from './node/calls.ts'
import { sendTimes, statsKeys, windows } from './node/stats.ts'

type Window = (typeof windows)[number]['name']
type Amount = keyof Figures['sums']

const sumOf = <T>(all: readonly T[], part: (one: T) => number) =>
  all.reduce((sum, one) => sum + part(one), 0)

/** Asks all nodes. */
async function gather(call: Call, keys: readonly string[]) {
  const nodes = await call.rocketMq.admin.stats(keys)
  const seriesOf = (key: string) => nodes.map(({ series }) => series[keys.indexOf(key)] ?? null)
  const over = (kind: keyof Figures) => (key: string, window: Window, amount: Amount) => {
    const index = windows.findIndex(({ name }) => name === window)
    return sumOf(seriesOf(key), (figures) => figures?.[index]?.[kind][amount] ?? 0)
  }
  return {
    sum: over('sums'),
    rate: over('perSecond'),
    has: (key: string) => seriesOf(key).some((figures) => figures !== null),
    mayLack: (key: string) => seriesOf(key).some((one, at) => !one && !nodes[at]?.isComplete),
  }
}

/**
 * Messages per second under these keys, beside a table of offsets. Clients add up the rates of both
 * brokers of a route, so the second has none. A node that cannot tell must not hide the offsets.
 */
export async function rateOnce(call: Call, keys: readonly string[]): Promise<number> {
  if (await isSecondOfRoute(call)) return 0
  const stats = await gather(call, keys).catch(() => null)
  return stats === null ? -1 : sumOf(keys, (key) => stats.rate(key, 'minute', 'messages'))
}

/** For the names of RocketMQ's statistics without _NUMS or _SIZE. Each checks the rights. */
const keysByName: ReadonlyMap<string, (call: Call, key: string) => string> = new Map(
  Object.entries({
    TOPIC_PUT: (call: Call, key: string) => statsKeys.sent(call.topicName('DESCRIBE', key)),
    GROUP_GET: (call: Call, key: string) => statsKeys.pulled(...topicAndGroup(call, key)),
    SNDBCK_PUT: (call: Call, key: string) => statsKeys.sentBack(...topicAndGroup(call, key)),
    BROKER_PUT: (call: Call, key: string) => ofCluster(call, key, statsKeys.allSent),
    BROKER_GET: (call: Call, key: string) => ofCluster(call, key, statsKeys.allPulled),
  }),
)

function topicAndGroup(call: Call, key: string): [string, string] {
  const [topic = '', ...group] = key.split('@')
  return [call.topicName('DESCRIBE', topic), call.group('DESCRIBE', group.join('@'))]
}

function ofCluster(call: Call, name: string, key: string): string {
  call.caller.require('DESCRIBE', 'CLUSTER')
  return name === call.rocketMq.config.clusterName ? key : ''
}

export async function statsData(call: Call): Promise<Reply> {
  const [name, asked] = [call.text('statsName'), call.text('statsKey')]
  const [, kind = '', unit] = /^(\w+)_(NUMS|(?<=TOPIC_PUT_|GROUP_GET_)SIZE)$/.exec(name) ?? []
  const keyOf =
    keysByName.get(kind) ??
    refuse('SYSTEM_ERROR', `Samsa does not keep the stats <${name}>: see its metrics`)
  const key = keyOf(call, asked)
  // Tools take this code for a broker without such messages, and skip it. Not so an answer with
  // zeros: the exporter fails at a broker that the cluster's list lacks.
  const none: Reply = { code: 'SYSTEM_ERROR', remark: `The stats <${name}> <${asked}> not exist` }
  if (!kind.startsWith('BROKER') && (await isSecondOfRoute(call))) return none
  const stats = await gather(call, [key])
  if (stats.mayLack(key)) refuse('SYSTEM_ERROR', `a node has more than ${seriesMax} stats`)
  if (!stats.has(key)) return none
  const amount = unit === 'SIZE' ? 'bytes' : 'messages'
  const itemOf = (window: Window) => {
    const sum = stats.sum(key, window, amount)
    const avgpt = sum / Math.max(1, stats.sum(key, window, 'requests'))
    return { sum, tps: Number(stats.rate(key, window, amount).toFixed(5)), avgpt }
  }
  return jsonReply({
    statsMinute: itemOf('minute'),
    statsHour: itemOf('hour'),
    statsDay: itemOf('day'),
  })
}

/** Of RocketMQ's threads and files. The exporter shows nothing unless each is a number. */
const withoutCounterpart = ['send', 'pull', 'query']
  .flatMap((pool) =>
    ['Size', 'Capacity', 'HeadWaitTimeMills'].map((one) => `${pool}ThreadPoolQueue${one}`),
  )
  .concat('pageCacheLockTimeMills', 'getMessageEntireTimeMax', 'earliestMessageTimeStamp')
  .concat('commitLogMinOffset', 'commitLogMaxOffset', 'dispatchMaxBuffer', 'dispatchBehindBytes')
  .concat('remainHowManyDataToFlush', 'remainTransientStoreBufferNumbs')
  .concat('startAcceptSendRequestTimeStamp')

export async function runtimeInfo(call: Call): Promise<Reply> {
  const { admin, services } = call.rocketMq
  const [nodes, rates] = await Promise.all([admin.runtimes(), ratesOfBroker(call)])
  const bootTimestamp = Math.min(...nodes.map(({ startedMs }) => startedMs))
  const [messages, bytes] = [
    sumOf(nodes, (one) => one.sent.now),
    sumOf(nodes, (one) => one.sentBytes),
  ]
  const sendMsMax = Math.max(...nodes.map((one) => one.sendMsMax))
  const table = {
    ...Object.fromEntries(withoutCounterpart.map((name) => [name, -1])),
    brokerActive: true,
    brokerVersion,
    brokerVersionDesc: 'V5_5_1',
    bootTimestamp,
    runtime: durationText(services.clock.nowMs() - bootTimestamp),
    ...totalsOf(
      'msgPutTotal',
      nodes.map(({ sent }) => sent),
    ),
    ...totalsOf(
      'msgGetTotal',
      nodes.map(({ pulled }) => pulled),
    ),
    putMessageTimesTotal: messages,
    putMessageSizeTotal: bytes,
    putMessageAverageSize: bytes / Math.max(1, messages),
    putMessageEntireTimeMax: sendMsMax,
    ...rates.table,
    putLatency99: Math.min(rates.sendMsAt(0.99), sendMsMax),
    putLatency999: Math.min(rates.sendMsAt(0.999), sendMsMax),
    ...diskOf(call.caller.mayQuietly('DESCRIBE', 'CLUSTER') ? nodes : []),
  }
  const texts = Object.entries(table).map(([name, value]) => [name, String(value)])
  return jsonReply({ table: Object.fromEntries(texts) })
}

async function ratesOfBroker(call: Call) {
  const { allSent, allPulled, missed } = statsKeys
  const stats = await gather(call, [allSent, allPulled, missed, ...sendTimes.map(({ key }) => key)])
  const tps = (amount: Amount, ...keys: string[]) =>
    (['tenSeconds', 'minute', 'tenMinutes'] as const)
      .map((window) => sumOf(keys, (key) => stats.rate(key, window, amount)).toFixed(3))
      .join(' ')
  const counts = sendTimes.map((one) => ({
    ...one,
    count: stats.sum(one.key, 'minute', 'requests'),
  }))
  return {
    table: {
      putTps: tps('messages', allSent),
      getTransferredTps: tps('messages', allPulled),
      // As release 4 spells it.
      getTransferedTps: tps('messages', allPulled),
      getFoundTps: tps('requests', allPulled),
      getMissTps: tps('requests', missed),
      getTotalTps: tps('requests', allPulled, missed),
      putMessageDistributeTime: counts.map(({ key, count }) => `[${key}]:${count}`).join(' '),
    },
    /** The end of the class in which this share of the last minute's sends is reached. */
    sendMsAt(share: number): number {
      let left = share * sumOf(counts, ({ count }) => count)
      return counts.find(({ count }) => (left -= count) <= 0)?.untilMs ?? 0
    },
  }
}

function totalsOf(name: string, all: readonly Runtime['sent'][]) {
  return {
    [`${name}TodayNow`]: sumOf(all, ({ now }) => now),
    [`${name}TodayMorning`]: sumOf(all, ({ today }) => today),
    [`${name}YesterdayMorning`]: sumOf(all, ({ yesterday }) => yesterday),
  }
}

/** The fullest one, because that is what an alert must see. */
function diskOf(nodes: readonly Runtime[]) {
  const [disk] = nodes.flatMap((one) => one.disk ?? []).sort(byFullness)
  const ratio = disk === undefined ? -1 : (1 - disk.usableBytes / disk.totalBytes).toFixed(4)
  const text = (bytes?: number) =>
    bytes === undefined ? '-1 B' : `${(bytes / 2 ** 30).toFixed(1)} GiB`
  return {
    commitLogDiskRatio: ratio,
    consumeQueueDiskRatio: ratio,
    commitLogDirCapacity: `Total : ${text(disk?.totalBytes)}, Free : ${text(disk?.usableBytes)}.`,
  }
}

function durationText(ms: number): string {
  const part = (unitMs: number, per: number) => Math.floor(Math.max(0, ms) / unitMs) % per
  const [days, hours] = [part(86_400_000, Number.POSITIVE_INFINITY), part(3_600_000, 24)]
  return `[ ${days} days, ${hours} hours, ${part(60_000, 60)} minutes, ${part(1_000, 60)} seconds ]`
}

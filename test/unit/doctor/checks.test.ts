// The doctor's checks, on snapshots that differ in one respect from that of a healthy cluster.

import { formatDiagnosis } from '@samsa/cli/commands/doctor-output'
import { runChecks } from '@samsa/doctor/checks/table'
import { readDescription } from '@samsa/doctor/collect-broker'
import {
  type BrokerSnapshot,
  type GroupSnapshot,
  known,
  type OpenTransactionSnapshot,
  type Snapshot,
  unknown,
} from '@samsa/doctor/snapshot'
import { checkNames } from '@samsa/doctor/types'
import type { BucketStatus } from '@samsa/kafka-client/bucket/status'
import { IncompatibleError } from '@samsa/kafka-client/errors'
import type { PartitionState } from '@samsa/kafka-client/topics/partitions'
import { describe, expect, it } from 'vitest'
import { checksThat, findingOf, namesIn } from '../../support/doctor.ts'
import { tableStatus } from '../../support/table-status.ts'

const dayMs = 86_400_000
const atMs = 1_000 * dayMs
const ids = [1, 2, 3]
const denied = unknown('denied', 'no permission')

const partition = (changes: Partial<PartitionState> = {}): PartitionState => ({
  topic: 'orders',
  index: 0,
  isInternal: false,
  leader: 1,
  leaderEpoch: 0,
  replicas: ids,
  isr: changes.replicas ?? ids,
  elr: [],
  offline: [],
  ...changes,
})
const disks = (usableBytes: number, usedBytes: number, changes = {}) =>
  known({
    usedBytes,
    usableBytes,
    failedDirs: [],
    strays: [],
    disks: [{ path: '/data', totalBytes: 1000, usableBytes, isFull: false }],
    ...changes,
  })
const node = { release: '1.0.0', runtime: '', certificates: [] }
const broker = (id: number): BrokerSnapshot => ({
  id,
  features: known([{ name: 'share.version', min: 0, max: 1 }]),
  description: known(node),
  disks: disks(900, 100),
  settings: known({ machine: `machine-${id}`, hasAuthorizer: false }),
})
const quorum = (voters: number[], down: number[] = []) =>
  known({
    leaderId: 1,
    epoch: 1,
    highWatermark: 1,
    members: voters.map((id) => ({
      id,
      directoryId: '',
      isVoter: true,
      logEndOffset: 1,
      listeners: [],
      lastFetchMs: down.includes(id) ? atMs - 60_000 : atMs,
      lastCaughtUpMs: atMs,
    })),
  })
const bucket: BucketStatus = {
  bucket: 'b',
  lagMs: 1,
  metadataLagMs: 1,
  maxLagMs: 10,
  problems: [],
  topics: [],
  localTopics: [],
  deletedTopics: [],
  restoredFrom: null,
  restoreReport: [],
  keptClusters: [],
}
const state = (changes: (id: number) => object = () => ({})) => ({
  clusterId: 'c',
  brokers: ids.map((id) => ({
    id,
    host: `h${id}`,
    port: 1,
    rack: null,
    fenced: false,
    ...changes(id),
  })),
  features: [{ name: 'share.version', level: 1 }],
})
const healthy: Snapshot = {
  atMs,
  isSamsa: true,
  state: state(),
  listsFenced: true,
  brokers: ids.map(broker),
  quorum: quorum(ids),
  partitions: known([partition()]),
  hiddenTopics: null,
  acls: known([]),
  unprobedCount: known(0),
  reassignments: known([]),
  backup: known(bucket),
  load: known({ brokers: [], unmeasured: [], status: null }),
  minInsync: known(new Map([['orders', 2]])),
  groups: known({ groups: [], observedMs: 10_000, gaps: [] }),
  transactions: known({ open: [], gaps: [] }),
  rules: known([]),
  mirrors: known([]),
  tables: known([tableStatus()]),
}

type Changes = Partial<Snapshot>

const diagnose = (changes: Changes) => runChecks({ ...healthy, ...changes })
const found = (changes: Changes) =>
  diagnose(changes).findings.map(({ severity, id }) => `${severity} ${id}`)
const withPartition = (changes: Partial<PartitionState>, minInsync = 2): Changes => ({
  partitions: known([partition(changes)]),
  minInsync: known(new Map([['orders', minInsync]])),
})
const withTable = (changes: Parameters<typeof tableStatus>[0]): Changes => ({
  tables: known([tableStatus(changes)]),
})
const withBroker = (changes: Partial<BrokerSnapshot>): Changes => ({
  brokers: [broker(1), broker(2), { ...broker(3), ...changes }],
})
const withCertificate = (leftDays: number, lifetimeDays = 365, isTrusted = false): Changes => {
  const validToMs = atMs + leftDays * dayMs
  const dates = { validToMs, validFromMs: validToMs - lifetimeDays * dayMs }
  const certificates = [{ listener: 'SSL', subject: 'CN=a', isTrusted, ...dates }]
  return withBroker({ description: known({ ...node, certificates }) })
}
const withGroup = (changes: Partial<GroupSnapshot>): Changes => {
  const group = { groupId: 'g', hasMembers: true, isRebalancing: false, stalled: [] }
  const groups = [{ ...group, lagRecords: 5, missedRecords: 0, ...changes }]
  return { groups: known({ groups, observedMs: 10_000, gaps: [] }) }
}
const withTransaction = (owner: OpenTransactionSnapshot['owner'], ageMs = 0): Changes => {
  const where = { topic: 'orders', partition: 0, producerId: 7, startOffset: 42 }
  const open = [{ ...where, lastTimestampMs: atMs - ageMs, owner }]
  return { transactions: known({ open, gaps: [] }) }
}
const withFeature = (name: string, level: number): Changes => ({
  state: { ...state(), features: [{ name, level }] },
  brokers: ids.map((id) => ({ ...broker(id), features: known([{ name, min: 0, max: 2 }]) })),
})
const withAcl = (resourceName: string, permission: 'allow' | 'deny'): Changes => {
  const who = { principal: 'User:a', host: '*', operation: 'Read', permission } as const
  return { acls: known([{ ...who, resourceType: 'topic', patternType: 'literal', resourceName }]) }
}
const owner = { transactionalId: 't', isOpen: true, startMs: atMs }
const stalled = [{ topic: 'orders', partition: 0, lagRecords: 5 }]
const move = { topic: 'orders', index: 0, replicas: [1, 2, 3, 4], adding: [3], removing: [] }

it('passes all checks of a healthy cluster', () => {
  expect(checksThat(diagnose({}), 'passed')).toEqual(checkNames)
})

it.each<[string, Changes, string[]]>([
  ['a fenced broker', { state: state((id) => ({ fenced: id === 3 })) }, ['critical broker-down']],
  ['a denial of sal*', withAcl('sal*', 'deny'), ['critical denial-never-matches']],
  ['a permission for sal*', withAcl('sal*', 'allow'), ['warning permission-never-matches']],
  ['a denial of sales', withAcl('sales', 'deny'), []],
  ['a silent broker', withBroker({ features: denied }), ['critical broker-down']],
  ['an unlisted broker', withPartition({ replicas: [1, 2, 9] }), ['critical broker-down']],
  ['a silent quorum', { quorum: unknown('no-answer', '') }, ['critical no-quorum']],
  ['two of three voters down', { quorum: quorum(ids, [2, 3]) }, ['critical no-quorum']],
  ['one of three voters down', { quorum: quorum(ids, [3]) }, ['critical voter-down']],
  ['one of five voters down', { quorum: quorum([...ids, 4, 5], [3]) }, ['warning voter-down']],
  ['two voters', { quorum: quorum([1, 2]) }, ['warning no-spare-voter']],
  ['four voters', { quorum: quorum([...ids, 4]) }, ['info even-voters']],
  ['no leader', withPartition({ leader: -1, isr: [] }), ['critical no-leader']],
  ['an unusable log', withPartition({ offline: [1] }), ['critical offline-log']],
  ['one replica in sync', withPartition({ isr: [1] }), ['critical below-min-insync']],
  ['two replicas in sync', withPartition({ isr: [1, 2] }), ['warning under-replicated']],
  [
    'a replica that is being added',
    { ...withPartition({ isr: [1, 2] }), reassignments: known([move]) },
    ['warning min-insync-all-replicas'],
  ],
  ['one replica', withPartition({ replicas: [1] }), ['warning single-replica']],
  ['min.insync.replicas=1', withPartition({}, 1), ['warning min-insync-unsafe']],
  ['min.insync.replicas=3', withPartition({}, 3), ['warning min-insync-all-replicas']],
  [
    'min.insync.replicas=4 on Kafka',
    { ...withPartition({}, 4), isSamsa: false },
    ['warning min-insync-above-replicas'],
  ],
  [
    'a shared machine',
    withBroker({ settings: known({ machine: 'machine-1', hasAuthorizer: false }) }),
    ['warning shared-machine'],
  ],
  ['machines behind one proxy', { state: state(() => ({ host: 'proxy' })) }, []],
  [
    'one host, and no names of machines',
    {
      state: state(() => ({ host: 'one' })),
      brokers: ids.map((id) => ({ ...broker(id), settings: denied })),
    },
    ['warning shared-host'],
  ],
  [
    'one rack of two',
    {
      ...withPartition({ replicas: [1, 2] }),
      state: state((id) => ({ rack: id === 3 ? 'b' : 'a' })),
    },
    ['warning min-insync-all-replicas', 'warning single-rack'],
  ],
  ['a full disk', withBroker({ disks: disks(0, 1000) }), ['critical disk-full']],
  ['a filling disk', withBroker({ disks: disks(150, 800) }), ['warning disk-filling']],
  ['a disk that others use', withBroker({ disks: disks(150, 10) }), ['info disk-shared']],
  ['a disk that others fill', withBroker({ disks: disks(40, 10) }), ['warning disk-filling']],
  [
    'a failed disk',
    withBroker({ disks: disks(900, 1, { failedDirs: ['/b'] }) }),
    ['critical disk-failed'],
  ],
  [
    'a stray log',
    withBroker({ disks: disks(900, 1, { strays: [{ topic: 't', partition: 0 }] }) }),
    ['warning stray-logs'],
  ],
  ['no bucket', { backup: known(null) }, ['warning no-backup']],
  [
    'a late backup',
    { backup: known({ ...bucket, problems: ['late'] }) },
    ['critical backup-stale'],
  ],
  [
    'a topic outside of the backup',
    { backup: known({ ...bucket, localTopics: ['t'] }) },
    ['warning backup-incomplete'],
  ],
  ['31 days of a certificate', withCertificate(31), []],
  ['29 days of a certificate', withCertificate(29), ['warning certificate-expires-soon']],
  ['6 days of a certificate', withCertificate(6), ['critical certificate-expires-now']],
  ['an expired certificate', withCertificate(-1), ['critical certificate-expired']],
  ["6 days of a week's certificate", withCertificate(6, 7), ['info certificate-short-lived']],
  ['an expired authority', withCertificate(-1, 365, true), ['warning authority-expires']],
  ['a group that is behind and moves', withGroup({}), []],
  ['a stalled group', withGroup({ stalled }), ['warning group-stalled']],
  ['a rebalance', withGroup({ stalled, isRebalancing: true }), ['warning group-rebalancing']],
  ['deleted records', withGroup({ missedRecords: 1 }), ['warning group-missed-records']],
  ['an empty group', withGroup({ hasMembers: false }), ['info group-without-members']],
  ['an ordinary transaction', withTransaction(owner), []],
  ['a long transaction', withTransaction({ ...owner, startMs: 0 }), ['warning transaction-long']],
  [
    'a transaction that its coordinator has ended',
    withTransaction({ ...owner, isOpen: false }),
    ['critical transaction-hanging'],
  ],
  ['an old unknown transaction', withTransaction(null, dayMs), ['critical transaction-hanging']],
  ['a young unknown transaction', withTransaction(null), []],
  [
    'another release',
    withBroker({ description: known({ ...node, release: '2.0.0' }) }),
    ['warning mixed-versions'],
  ],
  ['other features', withBroker({ features: known([]) }), ['warning mixed-versions']],
  ['a low feature', withFeature('share.version', 0), ['info features-not-finalized']],
  ['a stopped table', withTable({ state: 'stopped' }), []],
  ['a failing table', withTable({ state: 'failing' }), ['warning table-failing']],
  ['a table without a leader', withTable({ state: 'unknown' }), ['warning table-failing']],
  ['a gap in a table', withTable({ skippedOffsets: 1 }), ['info table-skipped-offsets']],
  ['an upgrade', withFeature('samsa.metadata.version', 1), ['info features-not-finalized']],
  ['a level of the previous release', withFeature('samsa.mirror.version', 0), []],
])('judges %s', (_, changes, expected) => {
  expect(found(changes)).toEqual(expected)
})

describe('a node with several brokers', () => {
  const siblings = [1, 1001, 2001].map((id) => {
    return {
      id,
      host: 'h',
      port: id,
      rack: null,
      fenced: false,
      ...(id > 1 && { parentNodeId: 1 }),
    }
  })
  const alone = (changes: Partial<BrokerSnapshot> = {}): Changes => ({
    state: { ...state(), brokers: siblings },
    brokers: siblings.map(({ id }) => ({ ...broker(1), id, ...changes })),
    quorum: quorum([1]),
  })

  it('counts as one, also while a replica moves within it', () => {
    const diagnosis = diagnose({ ...alone(), ...withPartition({ replicas: [1] }) })
    expect(findingOf(diagnosis, 'no-spare-voter')?.severity).toBe('info')
    expect(findingOf(diagnosis, 'single-replica')?.fix).toContain('Run three nodes')
    const moving = { ...alone(), ...withPartition({ replicas: [1001, 1] }), reassignments: denied }
    expect(found(moving).join()).not.toContain('shared')
  })

  it('fills its disk with the logs of all of them', () => {
    expect(found(alone({ disks: disks(150, 100) }))).toContain('warning disk-filling')
  })

  const loaded = (cpuFractions: number[], usable: number, idle: number): Changes => {
    const traffic = {
      topic: 'orders',
      index: 0,
      writes: 9,
      writtenBytes: 9,
      reads: 0,
      readBytes: 0,
    }
    const brokers = cpuFractions.map((cpuFraction, at) => {
      return { id: 1 + 1000 * at, cpuFraction, busyFraction: 1, partitions: [traffic] }
    })
    const description = known({ ...node, cores: { usable, idle } })
    return { ...alone({ description }), load: known({ brokers, unmeasured: [], status: null }) }
  }

  it.each<[string, Changes, string[]]>([
    ['a full core beside idle ones', loaded([0.9, 0.2], 8, 6), ['1']],
    ['no full core', loaded([0.6, 0.2], 8, 6), []],
    ['a machine that others keep busy', loaded([0.9], 8, 0.5), []],
    ['a container whose cores its brokers use', loaded([0.9, 0.7, 0.7], 3, 12), []],
  ])('is advised to run more, or not, with %s', (_, changes, expected) => {
    expect(namesIn(diagnose(changes), 'full-core')).toEqual(expected)
  })

  it('is told of a busy topic with fewer partitions than brokers', () => {
    const command = 'samsa topic alter orders --partitions 3'
    expect(findingOf(diagnose(loaded([0.9], 1, 0)), 'few-partitions')?.command).toBe(command)
    const partitions = known([0, 1, 2].map((index) => partition({ index, replicas: [1] })))
    expect(namesIn(diagnose({ ...loaded([0.9], 1, 0), partitions }), 'few-partitions')).toEqual([])
  })
})

describe('a check that cannot see everything', () => {
  it.each<[string, Changes, string[]]>([
    ['the quorum', { quorum: denied }, ['quorum']],
    [
      'partitions',
      { partitions: denied },
      ['partitions', 'replication', 'min-insync', 'placement'],
    ],
    ['configs', { minInsync: denied }, ['min-insync']],
    ["one topic's configs", { minInsync: known(new Map()) }, ['min-insync']],
    ["one broker's disks", withBroker({ disks: denied }), ['disks']],
    ["one broker's machine", withBroker({ settings: denied }), ['placement']],
    ["one broker's description", withBroker({ description: denied }), ['certificates', 'versions']],
    [
      "an earlier broker's load",
      { load: known({ brokers: [], unmeasured: [3], status: null }) },
      ['load'],
    ],
    ['the load', { load: known(null) }, ['load']],
    ['the backup', { backup: denied }, ['backup']],
    ["the backup's age", { backup: known({ ...bucket, lagMs: null }) }, ['backup']],
    ['offsets', { unprobedCount: known(1) }, ['partitions', 'groups', 'transactions']],
    ['groups', { groups: denied }, ['groups']],
    ['transactions', { transactions: denied }, ['transactions']],
    ["a transaction's owner", withTransaction(null), ['transactions']],
    ['rules and mirrors', { rules: denied, mirrors: denied }, ['mqtt-rules', 'mirrors']],
    ['tables', { tables: denied }, ['tables']],
    ['fenced brokers', { listsFenced: false }, ['nodes']],
    ['controllers that are not brokers', { quorum: quorum([1, 8, 9]) }, ['versions']],
    [
      'all topics',
      { hiddenTopics: 'hidden' },
      ['partitions', 'replication', 'min-insync', 'placement', 'groups', 'transactions', 'tables'],
    ],
  ])('has not passed without %s', (_, changes, expected) => {
    expect(checksThat(diagnose(changes), 'not-checked')).toEqual(expected)
  })

  it('keeps its findings, and its reasons', () => {
    const { checks } = diagnose({ ...withPartition({ replicas: [1] }), hiddenTopics: 'hidden' })
    const check = checks.find(({ name }) => name === 'replication')
    expect(check).toMatchObject({ status: 'found', notChecked: ['hidden'] })
  })
})

describe('findings', () => {
  it('group 5,000 topics, and name the first few', () => {
    const all = Array.from({ length: 5_000 }, (_, at) =>
      partition({ topic: `t${at}`, replicas: [1] }),
    )
    const diagnosis = diagnose({ partitions: known(all) })
    expect(diagnosis.findings).toMatchObject([{ id: 'single-replica', subjectCount: 5_000 }])
    expect(namesIn(diagnosis, 'single-replica')).toHaveLength(10)
    expect(formatDiagnosis(diagnosis, (_, text) => text)).toContain('- and 4,990 more\n')
  })

  it('begin with the most severe', () => {
    const changes = { ...withGroup({ hasMembers: false }), ...withCertificate(-1) }
    const severities = found({ ...changes, backup: known(null) }).map((one) => one.split(' ')[0])
    expect(severities).toEqual(['critical', 'warning', 'info'])
  })

  it.each([
    ['billing', 'billing'],
    ["a b'; $(c)", String.raw`'a b'\''; $(c)'`],
    ['--yes', 'GROUP'],
    ['a*', 'GROUP'],
    ['a\nb', 'GROUP'],
    ['a'.repeat(30_000), 'GROUP'],
  ])('keep a name one word of their command (%#)', (groupId, word) => {
    const finding = findingOf(diagnose(withGroup({ groupId, stalled })), 'group-stalled')
    expect(finding?.command).toBe(`samsa group describe ${word}`)
    expect(JSON.stringify(finding).length).toBeLessThan(2_000)
  })

  it('are printed without the control characters of names', () => {
    const diagnosis = diagnose(withGroup({ groupId: 'a\u001b[2J\nPASSED', stalled }))
    expect(formatDiagnosis(diagnosis, (_, text) => text)).toContain('a\\u001b[2J\\u000aPASSED')
  })
})

it.each(['', 'null', '{}', '{"release":"1","runtime":"","certificates":[null]}'])(
  "refuses '%s' as a broker's description",
  (text) => {
    expect(() => readDescription(text)).toThrow(IncompatibleError)
  },
)

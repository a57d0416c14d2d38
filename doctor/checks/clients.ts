// Checks for consumer groups that make no progress, and transactions that block consumers.

import { counted } from '@samsa/kafka-client/counted'
import { oldTransactionMs } from '../limits.ts'
import type { GroupSnapshot, OpenTransactionSnapshot } from '../snapshot.ts'
import {
  argumentOf,
  brokerGaps,
  type Check,
  countedAs,
  listed,
  notChecked,
  type Risk,
  subject,
  unprobedGap,
} from './check.ts'

export const checkGroups: Check = (snapshot) => {
  if (snapshot.groups.kind === 'unknown') return notChecked(snapshot.groups)
  const { groups, observedMs, gaps } = snapshot.groups.value
  const during = `for ${observedMs / 1000} s`
  const about = (
    detailOf: (group: GroupSnapshot) => string | false,
    singular: string,
    plural: string,
  ) => {
    const subjects = groups
      .toSorted((a, b) => b.lagRecords - a.lagRecords)
      .flatMap((group) => {
        const detail = detailOf(group)
        return detail === false ? [] : [subject('group', group.groupId, detail)]
      })
    const command = `samsa group describe ${argumentOf(subjects, 'GROUP')}`
    return { summary: countedAs(subjects.length, 'group', singular, plural), subjects, command }
  }
  const behind = ({ lagRecords }: GroupSnapshot) => `${counted(lagRecords, 'record')} behind`
  const stalledIn = ({ stalled }: GroupSnapshot) => {
    const waiting = stalled.reduce((sum, { lagRecords }) => sum + lagRecords, 0)
    const names = listed(stalled.map(({ topic, partition }) => `${topic}-${partition}`))
    return `${counted(waiting, 'record')} waiting in ${names}`
  }
  const stalls = `members and waiting records, but committed nothing there ${during}.`
  const missed = 'offsets before the start of a partition: records were deleted unread.'
  const risks: Risk[] = [
    {
      id: 'group-stalled',
      severity: 'warning',
      ...about(
        (one) => !one.isRebalancing && one.stalled.length > 0 && stalledIn(one),
        `has ${stalls}`,
        `have ${stalls}`,
      ),
      fix:
        'Read the log of the member that has the partition: it may fail on one record again and ' +
        'again. If it only commits rarely, watch for longer with samsa doctor --observe 2m.',
    },
    {
      id: 'group-rebalancing',
      severity: 'warning',
      ...about(
        (one) => one.isRebalancing && behind(one),
        `was rebalancing ${during}.`,
        `were rebalancing ${during}.`,
      ),
      fix: 'Look for a member that restarts, hangs, or exceeds its max.poll.interval.ms.',
    },
    {
      id: 'group-missed-records',
      severity: 'warning',
      ...about(
        ({ missedRecords }) => missedRecords > 0 && counted(missedRecords, 'record'),
        `has ${missed}`,
        `have ${missed}`,
      ),
      fix: "Raise the topic's retention.ms, or add consumers. Delete a group that is not used.",
    },
    {
      id: 'group-without-members',
      severity: 'info',
      ...about(
        (one) => !one.hasMembers && one.lagRecords > 0 && behind(one),
        'has waiting records, but no members.',
        'have waiting records, but no members.',
      ),
      fix: 'Start the consumers, or remove a group that is not used with samsa group delete.',
    },
  ]
  const silent = brokerGaps(snapshot.brokers, ({ features }) => features)
  // The groups of a fenced broker have new coordinators.
  const isMoved = snapshot.brokers.every(
    ({ id, features }) =>
      features.kind === 'known' ||
      snapshot.state.brokers.some((one) => one.id === id && one.fenced),
  )
  return {
    risks,
    gaps: [snapshot.hiddenTopics, ...(isMoved ? [] : silent), unprobedGap(snapshot), ...gaps],
  }
}

export const checkTransactions: Check = (snapshot) => {
  if (snapshot.transactions.kind === 'unknown') return notChecked(snapshot.transactions)
  const { open, gaps } = snapshot.transactions.value
  const isOld = (sinceMs: number) => sinceMs >= 0 && snapshot.atMs - sinceMs > oldTransactionMs
  // A producer that no coordinator lists may only be hidden from this user.
  const hanging = open.filter(({ owner, lastTimestampMs }) =>
    owner === null ? isOld(lastTimestampMs) : !owner.isOpen,
  )
  const unjudged = open.filter((one) => one.owner === null && !isOld(one.lastTimestampMs))
  const long = open.filter(({ owner }) => owner?.isOpen === true && isOld(owner.startMs))
  const subjectOf = ({ topic, partition, startOffset, ...one }: OpenTransactionSnapshot) => {
    const by = one.owner?.transactionalId ?? `producer ${one.producerId}`
    return subject('topic', topic, `partition ${partition}, start offset ${startOffset}, by ${by}`)
  }
  const blocks = 'Consumers with read_committed cannot read past such a transaction.'
  const [first] = hanging
  const topic = argumentOf(hanging.slice(0, 1).map(subjectOf), 'TOPIC')
  const risks: Risk[] = [
    {
      id: 'transaction-hanging',
      severity: 'critical',
      summary: `${countedAs(hanging.length, 'transaction', 'is', 'are')} open, but unknown to the coordinators. ${blocks}`,
      subjects: hanging.map(subjectOf),
      fix:
        'Make sure with samsa txn list, as a user who may describe all transactional ids, that ' +
        'no coordinator has the transaction open. Then abort it, which discards its records.',
      command: `samsa txn abort --topic ${topic} --partition ${first?.partition} --start-offset ${first?.startOffset}`,
    },
    {
      id: 'transaction-long',
      severity: 'warning',
      summary: `${countedAs(long.length, 'transaction', 'has', 'have')} been open for over 15 minutes. ${blocks}`,
      subjects: long.map(subjectOf),
      fix: 'Restart the producer, which aborts its transaction, and lower its transaction.timeout.ms.',
      command: 'samsa txn list --state Ongoing --longer-than 15m',
    },
  ]
  const youngGap =
    `${counted(unjudged.length, 'open transaction')} of producers that this user cannot list: ` +
    'too young to count as hanging'
  const ownGaps = [unprobedGap(snapshot), unjudged.length > 0 ? youngGap : null]
  return { risks, gaps: [snapshot.hiddenTopics, ...ownGaps, ...gaps] }
}

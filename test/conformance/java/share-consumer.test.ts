// Share groups with Kafka's own share consumer (KIP-932): the scenarios of Kafka's
// ShareConsumerTest, grouped by subject. Each has its own topic and group, so most run
// concurrently.

import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import {
  ShareConsumers,
  type SharedRecord,
  type ShareMember,
} from '../../support/conformance/share-consumers.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { waitFor } from '../../support/conformance/wait.ts'

const explicit = 'share.acknowledgement.mode=explicit'
const oneByOne = [explicit, 'max.poll.records=1', 'share.acquire.mode=record_limit']
const shortLocks = 'share.record.lock.duration.ms=2000'
const readCommitted = 'share.isolation.level=read_committed'
const timeoutMs = 60_000

const valuesOf = (records: readonly SharedRecord[]) => records.map(({ value }) => value)
const countsOf = (records: readonly SharedRecord[]) =>
  records.map(({ value, deliveries }) => `${value}:${deliveries}`)
const named = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, index) => `${prefix}${index}`)

conformanceSuite('share groups', ['java'], () => {
  let cluster: Cluster
  let consumers: ShareConsumers
  let topics = 0

  beforeAll(async () => {
    cluster = await startCluster({
      // Assign partitions quickly, and allow locks short enough to wait for.
      configs: {
        'auto.create.topics.enable': 'false',
        'group.share.min.heartbeat.interval.ms': '500',
        'group.share.heartbeat.interval.ms': '500',
        'group.share.min.record.lock.duration.ms': '2000',
        'group.share.max.record.lock.duration.ms': '3600000',
        'group.share.max.session.timeout.ms': '3600000',
        'group.share.assignment.interval.ms': '0',
        'offsets.topic.num.partitions': '3',
        'share.coordinator.state.topic.num.partitions': '3',
        'transaction.state.log.num.partitions': '3',
        // Kafka's default: a broker that is fenced on a busy machine would drop its locks.
        'broker.session.timeout.ms': '9000',
      },
    })
    consumers = new ShareConsumers(cluster.bootstrap)
  })
  afterAll(async () => {
    await consumers?.close()
    await cluster?.close()
  })

  /** Creates a topic and a group that starts at the earliest offset. */
  async function fresh(partitions = 1, settings: readonly string[] = []) {
    const topic = `shared-${++topics}`
    const group = `group-${topics}`
    await consumers.tell('createTopic', topic, partitions)
    const hasReset = settings.some((setting) => setting.startsWith('share.auto.offset.reset='))
    const reset = hasReset ? [] : ['share.auto.offset.reset=earliest']
    await consumers.tell('configure', group, ...reset, ...settings)
    return { topic, group }
  }

  /** A member that has acquired all records of a new topic: a0, a1 and so on. */
  async function holding(count: number, own = [explicit], ofGroup: readonly string[] = []) {
    const { topic, group } = await fresh(1, ofGroup)
    await consumers.tell('produce', topic, count, 'a')
    const member = await consumers.open(group, topic, own)
    await member.tell('watch')
    return { topic, group, member, records: await member.collect(count) }
  }

  /** Checks that no record is available: any would arrive before the newly sent one. */
  async function hasNothing(member: ShareMember, topic: string): Promise<void> {
    await consumers.tell('send', topic, 'last')
    expect(valuesOf(await member.collect(1))).toEqual(['last'])
  }

  /** The records that a new member receives, with their delivery counts. */
  async function nextGets(group: string, topic: string, count: number): Promise<string[]> {
    const member = await consumers.open(group, topic)
    const records = await member.collect(count)
    await member.close()
    return countsOf(records)
  }

  /** Waits for a state that the broker reaches in the background. */
  async function becomes(read: () => Promise<unknown>, expected: unknown): Promise<void> {
    await vi.waitFor(async () => expect(await read()).toEqual(expected), {
      timeout: timeoutMs,
      interval: 100,
    })
  }

  /** Checks the lag, not the start offset, which Apache Kafka stores one write later. */
  const hasLag = (group: string, topic: string, lag: number) =>
    becomes(() => consumers.tell('position', group, topic), expect.objectContaining({ lag }))

  /** The callback runs within poll(). */
  async function completed(member: ShareMember, count: number): Promise<string[]> {
    let told: string[] = []
    const isTold = async () => {
      expect(await member.poll(100)).toEqual([])
      told = (await member.tell('completed')) as string[]
      return told.length >= count
    }
    await waitFor(isTold, { what: `${count} completed acknowledgements`, timeoutMs })
    return told
  }

  describe.concurrent('a share consumer', () => {
    it('implicitly acknowledges polled records with the next poll or a commit', async () => {
      const { topic, group } = await fresh()
      await consumers.tell('produce', topic, 10, 'a')
      const first = await consumers.open(group, topic)
      expect(valuesOf(await first.collect(10))).toEqual(named('a', 10))
      await consumers.tell('produce', topic, 5, 'b')
      expect(valuesOf(await first.collect(5))).toEqual(named('b', 5))
      expect(await first.commit()).toEqual(['done'])
      await first.close()
      const second = await consumers.open(group, topic)
      await hasNothing(second, topic)
      await second.close()
    })

    it('receives released records again, but not accepted or rejected ones', async () => {
      const { topic, group } = await fresh()
      await consumers.tell('produce', topic, 6, 'r')
      const member = await consumers.open(group, topic, [explicit])
      const records = await member.collect(6, async (polled) => {
        const withNumber = (...numbers: number[]) =>
          polled.filter(({ value }) => numbers.includes(Number(value.slice(1))))
        await member.acknowledge('ACCEPT', withNumber(0, 1))
        await member.acknowledge('RELEASE', withNumber(2, 5))
        await member.acknowledge('REJECT', withNumber(3, 4))
        expect(await member.commit()).toEqual(['done'])
      })
      expect(records.map(({ deliveries }) => deliveries)).toEqual(Array(6).fill(1))
      const again = await member.collect(2, (polled) => member.acknowledge('ACCEPT', polled))
      expect(again).toMatchObject([
        { value: 'r2', deliveries: 2 },
        { value: 'r5', deliveries: 2 },
      ])
      expect(await member.commit()).toEqual(['done'])
      await hasNothing(member, topic)
      await member.close()
    })

    it('throws when it acknowledges a record that was not in the last poll', async () => {
      const { topic, group } = await fresh()
      await consumers.tell('produce', topic, 1, 'x')
      const member = await consumers.open(group, topic, [explicit])
      const records = await member.collect(1)
      await member.acknowledge('ACCEPT', records)
      await consumers.tell('produce', topic, 1, 'y')
      await member.collect(1, (polled) => member.acknowledge('ACCEPT', polled))
      await expect(member.acknowledge('ACCEPT', records)).rejects.toThrow('IllegalStateException')
      await member.close()
    })

    it('releases its unacknowledged records when it closes', async () => {
      const { topic, group } = await fresh()
      await consumers.tell('produce', topic, 4, 'c')
      const first = await consumers.open(group, topic, [explicit])
      const records = await first.collect(4)
      await first.acknowledge('ACCEPT', records.slice(0, 1))
      await first.close()
      const second = await consumers.open(group, topic)
      const rest = await second.collect(3)
      expect(rest.map(({ value, deliveries }) => [value, deliveries])).toEqual([
        ['c1', 2],
        ['c2', 2],
        ['c3', 2],
      ])
      await second.close()
    })

    it('gives each record to one member of each group', async () => {
      const { topic, group } = await fresh(3)
      const other = await fresh()
      const members = await Promise.all([
        consumers.open(group, topic, ['max.poll.records=10']),
        consumers.open(group, topic, ['max.poll.records=10']),
        consumers.open(group, topic, ['max.poll.records=10']),
      ])
      const alone = await consumers.open(other.group, topic)
      for (const batch of named('m', 10)) await consumers.tell('produce', topic, 30, `${batch}-`)
      const seen: string[] = []
      const endMs = performance.now() + 60_000
      const read = async (member: ShareMember) => {
        while (seen.length < 300 && performance.now() < endMs) {
          seen.push(...valuesOf(await member.poll()))
        }
      }
      await Promise.all(members.map(read))
      expect(seen).toHaveLength(300)
      expect(new Set(seen).size).toBe(300)
      expect(await alone.collect(300)).toHaveLength(300)
      await Promise.all([...members, alone].map((member) => member.close()))
    })

    it('receives the records of a killed consumer before their locks expire', async () => {
      // Both timeouts outlast the test, so only the closed connection can release the records.
      const anHour = ['share.record.lock.duration.ms=3600000', 'share.session.timeout.ms=3600000']
      const { topic, group } = await fresh(1, anHour)
      await consumers.tell('produce', topic, 5, 'k')
      const others = new ShareConsumers(cluster.bootstrap)
      await (await others.open(group, topic)).collect(5)
      await others.kill9()
      const member = await consumers.open(group, topic)
      const records = await member.collect(5)
      expect(records.map(({ deliveries }) => deliveries)).toEqual(Array(5).fill(2))
      await member.close()
    })

    it('continues at the log start offset after records were deleted', async () => {
      const { topic, group } = await fresh()
      await consumers.tell('produce', topic, 10, 'd')
      const member = await consumers.open(group, topic, [explicit])
      const records = await member.collect(10)
      await consumers.tell('deleteRecords', topic, 7)
      await member.acknowledge('RELEASE', records)
      await member.commit()
      const again = await member.collect(3, (polled) => member.acknowledge('ACCEPT', polled))
      expect(valuesOf(again)).toEqual(['d7', 'd8', 'd9'])
      await member.close()
    })

    it('skips transaction markers, and aborted records with read_committed', async () => {
      const { topic, group } = await fresh(1, ['share.isolation.level=read_committed'])
      const all = await fresh()
      await consumers.tell('transaction', topic, 3, `${topic}-t`, 'commit')
      await consumers.tell('transaction', topic, 3, `${topic}-u`, 'abort')
      await consumers.tell('produce', topic, 2, 'v')
      const committed = await consumers.open(group, topic)
      expect(valuesOf(await committed.collect(5))).toEqual([...named(`${topic}-t`, 3), 'v0', 'v1'])
      const uncommitted = await consumers.open(all.group, topic)
      expect(await uncommitted.collect(8)).toHaveLength(8)
      await hasNothing(committed, topic)
      await Promise.all([committed.close(), uncommitted.close()])
    })

    it('receives a record that is larger than fetch.max.bytes', async () => {
      const { topic, group } = await fresh()
      await consumers.tell('produce', topic, 2, 'large', 500_000)
      const member = await consumers.open(group, topic, ['fetch.max.bytes=1000'])
      const records = await member.collect(2)
      expect(records.map(({ length }) => length)).toEqual([500_006, 500_006])
      await member.close()
    })

    it('polls at most max.poll.records with share.acquire.mode=record_limit', async () => {
      const { topic, group } = await fresh()
      await consumers.tell('produce', topic, 25, 'n')
      const settings = ['max.poll.records=10', 'share.acquire.mode=record_limit']
      const member = await consumers.open(group, topic, settings)
      const sizes: number[] = []
      await member.collect(25, async ({ length }) => sizes.push(length))
      expect(Math.max(...sizes)).toBeLessThanOrEqual(10)
      await member.close()
    })

    it('reads a topic created after it subscribed, also once another is deleted', async () => {
      const { topic, group } = await fresh()
      const later = `${topic}-later`
      const member = await consumers.open(group, `${topic},${later}`, ['metadata.max.age.ms=1000'])
      await consumers.tell('produce', topic, 1, 'p')
      expect(valuesOf(await member.collect(1))).toEqual(['p0'])
      await consumers.tell('createTopic', later, 1)
      await consumers.tell('produce', later, 1, 'q')
      expect(valuesOf(await member.collect(1))).toEqual(['q0'])
      await consumers.tell('deleteTopic', topic)
      await consumers.tell('produce', later, 1, 's')
      expect(valuesOf(await member.collect(1))).toEqual(['s0'])
      await member.close()
    })
  })

  describe.concurrent('acknowledgements', () => {
    it('are sent by the next poll in implicit mode, and reach the callback', async () => {
      const { topic, group, member } = await holding(2, [])
      expect(await completed(member, 2)).toEqual(['0 done', '1 done'])
      await hasLag(group, topic, 0)
      await member.close()
    })

    it('are sent by commitAsync in implicit mode', async () => {
      const { topic, group, member } = await holding(2, [])
      await member.tell('commitAsync')
      await hasLag(group, topic, 0)
      expect(await member.close()).toEqual(['0 done', '1 done'])
    })

    it('are not sent by close in implicit mode', async () => {
      const { topic, group, member } = await holding(2, [])
      await member.close()
      expect(await nextGets(group, topic, 2)).toEqual(['a0:2', 'a1:2'])
    })

    it('cannot be explicit in implicit mode', async () => {
      const { topic, group, member, records } = await holding(1, [])
      await expect(member.acknowledge('RELEASE', records)).rejects.toThrow('IllegalStateException')
      expect(await member.commit()).toEqual(['done'])
      await hasLag(group, topic, 0)
      await member.close()
    })

    it('are sent by the next poll in explicit mode, which throws if any is missing', async () => {
      const { member, records } = await holding(2)
      await member.acknowledge('ACCEPT', records.slice(0, 1))
      await expect(member.poll()).rejects.toThrow('IllegalStateException')
      await member.acknowledge('REJECT', records.slice(1))
      expect(await completed(member, 2)).toEqual(['0 done', '1 done'])
      await member.close()
    })

    it('are sent by commitAsync for a part of a batch', async () => {
      const { topic, group, member, records } = await holding(3)
      await member.acknowledge('ACCEPT', records.slice(0, 2))
      await member.tell('commitAsync')
      await hasLag(group, topic, 1)
      await member.acknowledge('ACCEPT', records.slice(2))
      await member.tell('commitAsync')
      expect(await completed(member, 3)).toEqual(['0 done', '1 done', '2 done'])
      await member.close()
    })

    it('are sent by close in explicit mode, and reach the callback', async () => {
      const { topic, group, member, records } = await holding(2)
      await member.acknowledge('ACCEPT', records.slice(0, 1))
      await member.acknowledge('RELEASE', records.slice(1))
      expect(await member.close()).toEqual(['0 done', '1 done'])
      expect(await nextGets(group, topic, 1)).toEqual(['a1:2'])
    })

    it('can be changed until they are sent', async () => {
      const { topic, group, member, records } = await holding(1)
      await member.acknowledge('RELEASE', records)
      await member.acknowledge('ACCEPT', records)
      expect(await member.commit()).toEqual(['done'])
      await hasLag(group, topic, 0)
      await member.close()
    })

    it('have a result for each partition', async () => {
      const { topic, group } = await fresh(2)
      for (const partition of [0, 1]) await consumers.tell('sendTo', topic, 'a', partition)
      const member = await consumers.open(group, topic)
      const results: string[] = []
      await member.collect(2, async () => results.push(...(await member.commit())))
      expect(results).toEqual(['done', 'done'])
      await member.close()
    })

    it('are refused once the lock has expired', async () => {
      const { topic, group, member, records } = await holding(1, oneByOne, [shortLocks])
      const other = await consumers.open(group, topic, oneByOne)
      expect(countsOf(await other.collect(1))).toEqual(['a0:2'])
      await member.acknowledge('ACCEPT', records)
      expect(await member.commit()).toEqual(['InvalidRecordStateException'])
      expect(await member.close()).toEqual(['0 InvalidRecordStateException'])
      await other.close()
    })

    it('renew some records of a batch and accept the others', async () => {
      const { topic, group, member, records } = await holding(3)
      await member.acknowledge('RENEW', records.slice(0, 1))
      await member.acknowledge('ACCEPT', records.slice(1))
      expect(countsOf(await member.collect(1))).toEqual(['a0:1'])
      await hasLag(group, topic, 1)
      await member.close()
    })

    it('cannot renew a lock if the group disables renewal', async () => {
      const { member, records } = await holding(
        1,
        [explicit],
        ['share.renew.acknowledge.enable=false'],
      )
      await member.acknowledge('RENEW', records)
      expect(await member.commit()).toEqual(['InvalidRecordStateException'])
      await member.close()
    })
  })

  describe.concurrent('a record', () => {
    it('comes with its headers, and the lock duration of its group', async () => {
      const { topic, group } = await fresh(1, ['share.record.lock.duration.ms=45000'])
      await consumers.tell('send', topic, 'a', 'one=1', 'two=2')
      const member = await consumers.open(group, topic)
      await member.collect(1)
      expect(await member.tell('headers', `${topic}:0:0`)).toEqual(['one=1', 'two=2'])
      expect(await member.tell('lockMs')).toBe(45_000)
      await member.close()
    })

    it('is archived when it is released at the delivery limit', async () => {
      const { topic, group, member, records } = await holding(
        1,
        [explicit],
        ['share.delivery.count.limit=3'],
      )
      await member.acknowledge('RELEASE', records)
      const again = await member.collect(2, (polled) => member.acknowledge('RELEASE', polled))
      expect(countsOf(again)).toEqual(['a0:2', 'a0:3'])
      await member.commit()
      await hasLag(group, topic, 0)
      await member.close()
    })

    it('is archived when its lock expires at the delivery limit', async () => {
      const { topic, group, member } = await holding(1, oneByOne, [
        shortLocks,
        'share.delivery.count.limit=2',
      ])
      const other = await consumers.open(group, topic, oneByOne)
      expect(countsOf(await other.collect(1))).toEqual(['a0:2'])
      await hasLag(group, topic, 0)
      await Promise.all([member.close(), other.close()])
    })

    it('is archived when members that hold it close until the delivery limit', async () => {
      const { topic, group, member } = await holding(1, [], ['share.delivery.count.limit=2'])
      await member.close()
      expect(await nextGets(group, topic, 1)).toEqual(['a0:2'])
      await hasLag(group, topic, 0)
    })

    it('is delivered on its own at the last attempt', async () => {
      const { member, records } = await holding(4)
      await member.acknowledge('RELEASE', records)
      const last: number[] = []
      await member.collect(16, async (polled) => {
        if (polled.some(({ deliveries }) => deliveries === 5)) last.push(polled.length)
        await member.acknowledge('RELEASE', polled)
        await member.commit()
      })
      expect(last).toEqual([1, 1, 1, 1])
      await member.close()
    })

    it('that cannot be deserialized does not hold up the next', async () => {
      const { topic, group } = await fresh(1, ['share.delivery.count.limit=2'])
      for (const value of ['unreadable', 'b']) await consumers.tell('send', topic, value)
      const member = await consumers.open(group, topic)
      await expect(member.collect(1)).rejects.toThrow('SerializationException')
      await becomes(async () => valuesOf(await member.poll()), ['b'])
      await member.close()
    })

    it('is not delivered while the partition is at its limit of record locks', async () => {
      const { topic, group, member, records } = await holding(
        100,
        [explicit, 'share.acquire.mode=record_limit'],
        ['share.partition.max.record.locks=100'],
      )
      await consumers.tell('send', topic, 'b')
      const other = await consumers.open(group, topic)
      expect(await other.poll(2000)).toEqual([])
      await member.acknowledge('ACCEPT', records)
      await member.commit()
      expect(valuesOf(await other.collect(1))).toEqual(['b'])
      await Promise.all([member.close(), other.close()])
    })

    it('is delivered from the middle of a compressed batch', async () => {
      const { topic, group } = await fresh()
      const packed = `${topic}-packed`
      await consumers.tell('createTopic', packed, 1, 'compression.type=gzip')
      await consumers.tell('produce', packed, 4, 'a')
      const member = await consumers.open(group, packed, oneByOne)
      const records = await member.collect(4, (polled) => member.acknowledge('ACCEPT', polled))
      expect(countsOf(records)).toEqual(['a0:1', 'a1:1', 'a2:1', 'a3:1'])
      await member.close()
    })

    it('of an open transaction holds up read_committed groups only', async () => {
      const { topic, member } = await holding(1, [], [readCommitted])
      await consumers.tell('begin', topic, 1, `${topic}-t`)
      await consumers.tell('send', topic, 'b')
      expect(await nextGets((await fresh()).group, topic, 3)).toHaveLength(3)
      expect(await member.poll()).toEqual([])
      await consumers.tell('end', `${topic}-t`, 'commit')
      expect(valuesOf(await member.collect(2))).toEqual([`${topic}-t0`, 'b'])
      await member.close()
    })

    it('that was aborted is not delivered again once the group is read_committed', async () => {
      const { topic, group } = await fresh()
      await consumers.tell('transaction', topic, 1, `${topic}-t`, 'abort')
      expect(await nextGets(group, topic, 1)).toEqual([`${topic}-t0:1`])
      await consumers.tell('configure', group, readCommitted)
      await consumers.tell('send', topic, 'b')
      expect(await nextGets(group, topic, 1)).toEqual(['b:1'])
    })
  })

  describe.concurrent('a subscription', () => {
    it.each(['unsubscribe', 'subscribe'])(
      'ends by %s without topics, and begins anew',
      async (command) => {
        const { topic, group, member } = await holding(1, [])
        await member.commit()
        await member.tell(command)
        await expect(member.poll()).rejects.toThrow('IllegalStateException')
        await becomes(() => consumers.tell('assignments', group), [])
        await member.tell('subscribe', topic)
        await hasNothing(member, topic)
        await member.close()
      },
    )

    it('changes to another topic, and still acknowledges records of the first', async () => {
      const { topic, group, member, records } = await holding(1)
      const other = await fresh()
      await member.acknowledge('ACCEPT', records)
      await member.tell('subscribe', other.topic)
      await hasNothing(member, other.topic)
      expect(await consumers.tell('assignments', group)).toEqual([`${other.topic}-0`])
      await hasLag(group, topic, 0)
      await member.close()
    })

    it('may differ among the members of a group', async () => {
      const { topic, group, member } = await holding(1, [])
      const second = await fresh()
      const other = await consumers.open(group, second.topic)
      await hasNothing(other, second.topic)
      await hasNothing(member, topic)
      expect(await consumers.tell('assignments', group)).toEqual(
        [`${topic}-0`, `${second.topic}-0`].toSorted(),
      )
      await Promise.all([member.close(), other.close()])
    })

    it('includes partitions that are added', async () => {
      const { topic, member } = await holding(1, ['metadata.max.age.ms=1000'])
      await consumers.tell('createPartitions', topic, 2)
      await consumers.tell('sendTo', topic, 'b', 1)
      expect(await member.collect(1)).toMatchObject([{ place: `${topic}:1:0` }])
      await member.close()
    })

    it('fails for an invalid topic name', async () => {
      const member = await consumers.open((await fresh()).group, 'no/topic')
      await expect(member.collect(1)).rejects.toThrow('InvalidTopicException')
      await member.close()
    })

    it('continues after a wakeup', async () => {
      const { topic, member } = await holding(1, [])
      await Promise.all([
        expect(member.poll(timeoutMs)).rejects.toThrow('WakeupException'),
        member.tell('wakeup'),
      ])
      await hasNothing(member, topic)
      await member.close()
    })
  })

  describe.concurrent('the start offset', () => {
    it('is the log end with latest', async () => {
      const { topic, group } = await fresh(1, ['share.auto.offset.reset=latest'])
      await consumers.tell('send', topic, 'old')
      const member = await consumers.open(group, topic)
      let values: string[] = []
      const hasSome = async () => {
        await consumers.tell('send', topic, 'new')
        values = valuesOf(await member.poll(200))
        return values.length > 0
      }
      await waitFor(hasSome, { what: 'a record', timeoutMs })
      expect(values[0]).toBe('new')
      await member.close()
    })

    it('is the log start with earliest', async () => {
      const { topic, group } = await fresh()
      await consumers.tell('produce', topic, 5, 'a')
      await consumers.tell('deleteRecords', topic, 3)
      expect(await nextGets(group, topic, 2)).toEqual(['a3:1', 'a4:1'])
    })

    it('is found by timestamp with by_duration', async () => {
      const { topic, group } = await fresh(1, ['share.auto.offset.reset=by_duration:PT1H'])
      for (const minutes of [120, 30, 0]) {
        await consumers.tell('sendAt', topic, minutes, Date.now() - minutes * 60_000)
      }
      expect(await nextGets(group, topic, 2)).toEqual(['30:1', '0:1'])
    })

    it('cannot be configured with an invalid duration', async () => {
      for (const duration of ['1h', '-PT1H']) {
        const set = consumers.tell(
          'configure',
          'any',
          `share.auto.offset.reset=by_duration:${duration}`,
        )
        await expect(set).rejects.toThrow('InvalidConfigurationException')
      }
    })

    it('may be followed by finished records, which do not count as lag', async () => {
      const { topic, group, member, records } = await holding(5)
      await member.acknowledge('ACCEPT', records.slice(0, 1))
      await member.acknowledge('RELEASE', records.slice(1, 2))
      await member.acknowledge('REJECT', records.slice(2, 3))
      await member.acknowledge('ACCEPT', records.slice(4))
      await member.commit()
      await hasLag(group, topic, 2)
      await member.close()
    })

    it('can be altered in an empty group only, with the lag known at once (KAFKA-20034)', async () => {
      const { topic, group, member } = await holding(5, [])
      await member.commit()
      await expect(consumers.tell('alterOffset', group, topic, 3)).rejects.toThrow(
        'GroupNotEmptyException',
      )
      await member.close()
      await consumers.tell('alterOffset', group, topic, 3)
      expect(await consumers.tell('position', group, topic)).toEqual({ start: 3, lag: 2 })
      expect(await nextGets(group, topic, 2)).toEqual(['a3:1', 'a4:1'])
    })

    it.each(['deleteOffsets', 'deleteGroup'])(
      'is removed by %s of an empty group',
      async (command) => {
        const { topic, group, member } = await holding(2, [])
        await member.commit()
        await expect(consumers.tell(command, group, topic)).rejects.toThrow(
          'GroupNotEmptyException',
        )
        await member.close()
        await consumers.tell(command, group, topic)
        expect(await nextGets(group, topic, 2)).toEqual(['a0:1', 'a1:1'])
      },
    )

    it('is removed when its topic is deleted', async () => {
      const { topic, group, member } = await holding(2, [])
      await member.commit()
      await member.close()
      await consumers.tell('deleteTopic', topic)
      await consumers.tell('createTopic', topic, 1)
      await consumers.tell('sendTo', topic, 'b', 0)
      expect(await nextGets(group, topic, 1)).toEqual(['b:1'])
    })
  })

  // These run alone: the first must renew in time, and the second stops the broker.
  it('redelivers a record whose lock expired, but not one whose lock was renewed', async () => {
    const { topic, group } = await fresh(1, ['share.record.lock.duration.ms=4000'])
    await consumers.tell('produce', topic, 2, 'l')
    const [idle, busy, other] = await Promise.all([
      consumers.open(group, topic, oneByOne),
      consumers.open(group, topic, oneByOne),
      consumers.open(group, topic, oneByOne),
    ])
    const [left] = await idle.collect(1)
    let kept = await busy.collect(1)
    const found: SharedRecord[] = []
    const endMs = performance.now() + 8000
    while (performance.now() < endMs) {
      await busy.acknowledge('RENEW', kept)
      expect(await busy.commit()).toEqual(['done'])
      // A renewed record must be polled again.
      kept = await busy.collect(1)
      const polled = await other.poll()
      if (polled.length > 0) await other.acknowledge('ACCEPT', polled)
      found.push(...polled)
    }
    expect(found).toMatchObject([{ value: left?.value, deliveries: 2 }])
    await busy.acknowledge('ACCEPT', kept)
    expect(await busy.commit()).toEqual(['done'])
    await Promise.all([idle.close(), busy.close(), other.close()])
  })

  it('loses no record and redelivers no accepted one when the broker is killed', async () => {
    const { topic, group } = await fresh()
    await consumers.tell('produce', topic, 40, 'w')
    const member = await consumers.open(group, topic, [explicit, 'max.poll.records=40'])
    const records = await member.collect(40)
    await member.acknowledge('ACCEPT', records.slice(10, 25))
    expect(await member.commit()).toEqual(['done'])
    const [node] = cluster.nodes
    await node?.kill9()
    await node?.start()
    const next = await consumers.open(group, topic)
    const again = await next.collect(25)
    const left = [...records.slice(0, 10), ...records.slice(25)]
    expect(valuesOf(again).toSorted()).toEqual(valuesOf(left).toSorted())
    await hasNothing(next, topic)
    await Promise.all([member.close(), next.close()])
  })
})

// With log-in enabled, a user sees all that the brokers allow them to see, and nothing that only
// the console's own user may see.

import { Watch } from '@samsa/console/history/watch'
import { routes } from '@samsa/console/routes'
import { AuthenticationError } from '@samsa/kafka-client/errors'
import { afterEach, describe, expect, it } from 'vitest'
import { callOf } from '../../../support/console/call.ts'
import { surveyOf } from '../../../support/console/survey.ts'
import { type FakeResponses, fakeCluster, fakeTopic } from '../../../support/fake-cluster.ts'

const watches: Watch[] = []
afterEach(() => {
  for (const watch of watches.splice(0)) watch.close()
})

const groupOf = (groupId: string, groupType: string) => ({
  listGroups: () => ({
    errorCode: 0,
    groups: [{ groupId, protocolType: 'consumer', groupState: 'Empty', groupType }],
  }),
})

interface Asked extends FakeResponses {
  readonly path: string
  readonly names?: Readonly<Record<string, string>>
  readonly query?: string
  /** What the console's own user sees. */
  readonly survey: () => Promise<ReturnType<typeof surveyOf>>
}

async function respond({ path, names = {}, query, survey, ...fake }: Asked): Promise<unknown> {
  const watch = new Watch({ survey, onFailure: () => undefined })
  watches.push(watch)
  const route = routes.find((one) => one.method === 'GET' && one.path === path)
  const call = callOf({
    cluster: fakeCluster(fake),
    watch,
    isOther: true,
    names,
    query: new URLSearchParams(query),
  })
  return await route?.handle(call)
}

describe('a person who has logged in', () => {
  const topics = [fakeTopic('orders'), fakeTopic('own')]
  const responses = groupOf('billing', 'classic')

  it('sees their topics, also those that the user of the console may not see', async () => {
    const survey = async () => surveyOf(['orders', 'secret'])
    const rows = await respond({ path: '/api/topics', topics, responses, survey })
    expect(rows).toMatchObject([{ name: 'orders' }, { name: 'own' }])
  })

  it('sees no topic of a group that the brokers would leave out for them', async () => {
    const survey = async () => surveyOf(['orders', 'secret'], { billing: ['orders', 'secret'] })
    const rows = await respond({ path: '/api/groups', topics, responses, survey })
    expect(rows).toMatchObject([{ groupId: 'billing', topics: ['orders'], lag: 90 }])
  })

  it('sees no lag for a group that has committed nothing', async () => {
    const survey = async () => surveyOf(['orders'], { billing: [] })
    const rows = await respond({ path: '/api/groups', topics, responses, survey })
    expect(rows).toMatchObject([{ groupId: 'billing', lag: null }])
  })

  it("can list topics and groups while the brokers refuse the console's user", async () => {
    const survey = () => Promise.reject(new AuthenticationError('the password is wrong'))
    expect(await respond({ path: '/api/topics', topics, responses, survey })).toHaveLength(2)
    const rows = await respond({ path: '/api/groups', topics, responses, survey })
    expect(rows).toMatchObject([{ groupId: 'billing', lag: null, topics: null }])
  })
})

describe('the lag of a group that also reads a topic which the person may not see', () => {
  const committed = { billing: ['orders', 'secret'], open: ['orders'] }
  const groups = Object.keys(committed).map((groupId) => {
    return { groupId, protocolType: 'consumer', groupState: 'Empty', groupType: 'classic' }
  })
  const responses = {
    listGroups: () => ({ errorCode: 0, groups }),
    listPartitionReassignments: () => ({ errorCode: 0, topics: [] }),
    findCoordinator: ({ coordinatorKeys }: { coordinatorKeys: string[] }) => ({
      coordinators: coordinatorKeys.map((key) => ({ key, errorCode: 0, nodeId: 1 })),
    }),
    describeGroups: () => ({ groups: [{ errorCode: 0, groupState: 'Empty', members: [] }] }),
    offsetFetch: () => ({ groups: [{ groupId: 'billing', errorCode: 0, topics: [] }] }),
  }

  async function asked(path: string, query = ''): Promise<unknown> {
    const survey = async () => surveyOf(['orders', 'secret'], committed)
    const watch = new Watch({ survey, onFailure: () => undefined })
    watches.push(watch)
    await watch.latest()
    for (const second of [1, 2, 3]) {
      const lags = new Map([['lag:billing', 60 * second]]).set('lag:open', 30 * second)
      watch.timeline.add(second * 1000, lags)
    }
    const cluster = fakeCluster({ topics: [fakeTopic('orders')], responses })
    const given = { names: { group: 'billing' }, query: new URLSearchParams(query) }
    const route = routes.find((one) => one.method === 'GET' && one.path === path)
    return await route?.handle(callOf({ cluster, watch, isOther: true, ...given }))
  }

  it('excludes that topic in the overview', async () => {
    expect(await asked('/api/overview')).toMatchObject({ behind: [{ lag: 90 }, { lag: 90 }] })
  })

  it('has no trend', async () => {
    expect(await asked('/api/groups')).toMatchObject([
      { groupId: 'billing', lagPerSecond: null },
      { groupId: 'open', lagPerSecond: expect.closeTo(30) },
    ])
    expect(await asked('/api/groups/:group')).toMatchObject({ lagPerSecond: null })
  })

  it('has no history', async () => {
    expect(await asked('/api/history', 'series=lag:billing&series=lag:open')).toMatchObject({
      series: { 'lag:billing': [null, null, null], 'lag:open': [30, 60, 90] },
    })
  })
})

it('the page of a share group shows its start offsets as the committed offsets', async () => {
  const share = { groupId: 'queue', errorCode: 0, groupState: 'Empty', assignorName: 'simple' }
  const partitions = [{ partitionIndex: 0, startOffset: 7, lag: 3, errorCode: 0 }]
  const view = await respond({
    path: '/api/groups/:group',
    names: { group: 'queue' },
    survey: async () => surveyOf([]),
    topics: [fakeTopic('jobs')],
    responses: {
      ...groupOf('queue', 'share'),
      findCoordinator: () => ({ coordinators: [{ key: 'queue', errorCode: 0, nodeId: 1 }] }),
      describeGroups: () => ({ groups: [{ errorCode: 0, groupState: 'Dead' }] }),
      shareGroupDescribe: () => ({ groups: [{ ...share, members: [] }] }),
      // Brokers answer GROUP_ID_NOT_FOUND for a group that is not a consumer group.
      offsetFetch: () => ({ groups: [{ groupId: 'queue', errorCode: 69, topics: [] }] }),
      describeShareGroupOffsets: () => ({
        groups: [{ groupId: 'queue', errorCode: 0, topics: [{ topicName: 'jobs', partitions }] }],
      }),
      listOffsets: () => ({
        topics: [{ name: 'jobs', partitions: [{ partitionIndex: 0, errorCode: 0, offset: 10 }] }],
      }),
    },
  })
  expect(view).toMatchObject({
    type: 'share',
    partitions: [{ topic: 'jobs', partition: 0, committed: 7, end: 10 }],
  })
})

describe.each([
  ['/api/brokers/:id', (list: object) => ({ partitions: list })],
  ['/api/partitions', (list: object) => list],
])('%s', (path, around) => {
  const broker = { id: 1, host: 'h', port: 9092, rack: null, fenced: false }
  const well = surveyOf(['orders', 'secret'])
  const survey = async () => ({
    ...well,
    state: { ...well.state, brokers: [broker] },
    partitions: well.partitions.map((one) => ({ ...one, leader: -1 })),
  })
  const call = (errorCode: number) => {
    const responses = {
      ...groupOf('billing', 'classic'),
      listPartitionReassignments: () => ({ errorCode, topics: [] }),
    }
    const given = { names: { id: '1' }, query: 'problem=leaderless' }
    return respond({ path, survey, topics: [fakeTopic('orders')], responses, ...given })
  }

  it('only counts the partitions of topics that the person may not see', async () => {
    const found = await call(0)
    expect(found).toMatchObject(around({ rows: [{ topic: 'orders' }], hidden: 1 }))
    expect(JSON.stringify(found)).not.toContain('secret')
  })

  it('needs Describe on the cluster', async () => {
    await expect(call(31)).rejects.toThrow('CLUSTER_AUTHORIZATION_FAILED')
  })
})

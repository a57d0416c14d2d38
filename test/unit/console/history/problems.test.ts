// Problems of the controllers, which the brokers' metadata does not show.

import { problemsIn } from '@samsa/console/history/problems'
import { expect, it } from 'vitest'
import { surveyOf } from '../../../support/console/survey.ts'

const broker = { id: 1, host: 'h', port: 9092, rack: null, fenced: false }
const well = {
  ...surveyOf(['orders']),
  state: { clusterId: 'c', features: [], brokers: [broker] },
  sizes: new Map([
    [
      1,
      { sizes: new Map(), usedBytes: 0, usableBytes: null, disks: [], failedDirs: [], strays: [] },
    ],
  ]),
}

it('has a problem when the brokers answer and no controller does', () => {
  expect(problemsIn(well)).toEqual([])
  expect(problemsIn({ ...well, controller: 'silent' })).toMatchObject([{ key: 'no-controller' }])
})

it('counts the brokers that are down with the quorum, and calls a fenced one down', () => {
  const brokers = [broker, { ...broker, id: 2 }, { ...broker, id: 3, fenced: true }]
  const problems = problemsIn({ ...well, state: { ...well.state, brokers }, controller: 'silent' })
  expect(problems.map(({ text }) => text)).toEqual([
    '2 of 3 brokers are down, and no controller answers',
    'broker 2 is down',
    'broker 3 is down',
  ])
})

it('does not advise an unclean election while no controller answers', () => {
  const partitions = well.partitions.map((one) => ({ ...one, leader: -1 }))
  expect(JSON.stringify(problemsIn({ ...well, partitions }))).toContain('--unclean')
  const problems = problemsIn({ ...well, partitions, controller: 'silent' })
  expect(JSON.stringify(problems)).not.toContain('--unclean')
})

it('names a controller that has stopped fetching', () => {
  const members = [100_000, 99_000, 40_000].map((lastFetchMs, index) => {
    const rest = { directoryId: '', logEndOffset: 0, lastCaughtUpMs: 0, listeners: [] }
    return { id: 7 + index, isVoter: true, lastFetchMs, ...rest }
  })
  const quorum = { leaderId: 7, epoch: 1, highWatermark: 0, members }
  expect(problemsIn({ ...well, quorum })).toMatchObject([{ text: 'controller 9 is down' }])
})

it('links each problem to the page of its broker or of its partitions', () => {
  const partitions = well.partitions.map((one) => ({ ...one, leader: -1, isr: [] }))
  expect(problemsIn({ ...well, partitions, sizes: new Map() }).map(({ link }) => link)).toEqual([
    '/nodes/1',
    '/partitions/leaderless',
    '/partitions/belowMinInsync',
    '/partitions/underReplicated',
  ])
})

// When a node starts anew because its memory limit has changed.

import { untilLimitFalls } from '@samsa/cli/serve/changed-limit'
import { expect, it } from 'vitest'
import { FakeTime } from '../../../support/fake-time.ts'
import { turns } from '../../../support/turns.ts'

const MiB = 2 ** 20

function watch(config = { nodeId: 2, isOnlyController: true }, inUseBytes = 1_000 * MiB) {
  const [timers, stop] = [new FakeTime(), new AbortController()]
  const state = { bytes: inUseBytes, problem: null as string | null, outcome: 'running' as unknown }
  const logger = { debug() {}, info() {}, warn() {}, error() {} }
  const kernel = { currentBytes: () => state.bytes, problem: () => state.problem }
  void untilLimitFalls({ config, inUseBytes, timers, logger, ...kernel }, stop.signal).then(
    (outcome) => Object.assign(state, { outcome }),
  )
  /** Resolves with the outcome after that many seconds under the limit. */
  const under = async (mebibytes: number, seconds = 4) => {
    state.bytes = mebibytes * MiB
    for (let second = 0; second < seconds; second++) {
      timers.advance(1_000)
      await turns(1)
    }
    return state.outcome
  }
  return { state, stop, under }
}

it('starts anew under a lower limit, but not under a higher or nearly equal one', async () => {
  const { under } = watch()
  for (const limit of [4_000, Infinity, 950]) expect(await under(limit)).toBe('running')
  expect(await under(800)).toBe(true)
})

it('starts anew when it gets its first limit', async () => {
  expect(await watch(undefined, Infinity).under(4_000)).toBe(true)
})

it('waits for its turn in a cluster, and stays if the limit has returned by then', async () => {
  const { under } = watch({ nodeId: 2, isOnlyController: false })
  expect([await under(500, 40), await under(1_000, 40)]).toEqual(['running', 'running'])
  expect([await under(500, 58), await under(500, 6)]).toEqual(['running', true])
})

it('goes on under a limit with which it would not start', async () => {
  const { state, under } = watch()
  state.problem = 'too small'
  expect(await under(100)).toBe('running')
  state.problem = null
  expect(await under(200)).toBe(true)
})

it('ends with the node, also while it waits for its turn', async () => {
  const { stop, under } = watch({ nodeId: 2, isOnlyController: false })
  await under(500)
  stop.abort()
  expect(await under(500, 1)).toBe(false)
})

// A thread that runs only while there is work: a failing request does not affect the others.

import { OnDemandThread, ThreadEndedError } from '@samsa/broker/runtime/on-demand-thread'
import { systemTimers } from '@samsa/broker/runtime/system-time'
import { afterAll, expect, it } from 'vitest'

/** Answers with twice the number; a negative number ends the thread, and 0 keeps it busy. */
const source = `
  import { parentPort } from 'node:worker_threads'
  parentPort.on('message', (number) => {
    if (number < 0) throw new Error('negative')
    while (number === 0);
    parentPort.postMessage(2 * number)
  })`
const entry = new URL(`data:text/javascript,${encodeURIComponent(source)}`)
const thread = new OnDemandThread<number, number>({ entry, name: 'twice', timers: systemTimers })
afterAll(() => thread.close())

it('answers in order, whatever happens to one of the requests', async () => {
  const noMemory = new RangeError('no memory for the request')
  const asked = [
    thread.call(() => 1),
    thread.call(() => -1),
    thread.call(() => Promise.reject(noMemory)),
    thread.call(() => Promise.resolve(2)),
  ]
  expect(await Promise.allSettled(asked)).toEqual([
    { status: 'fulfilled', value: 2 },
    { status: 'rejected', reason: new ThreadEndedError(false) },
    { status: 'rejected', reason: noMemory },
    { status: 'fulfilled', value: 4 },
  ])
})

it('runs short requests before long ones, without interrupting the current one', async () => {
  const begun: number[] = []
  const call = (number: number, isShort: boolean) =>
    thread.call(() => {
      begun.push(number)
      return number
    }, isShort)
  await Promise.all([call(1, false), call(2, false), call(3, true), call(4, false), call(5, true)])
  expect(begun).toEqual([1, 3, 5, 2, 4])
})

it('fails requests while no thread can be created, and serves later ones', async () => {
  // The constructor of Worker throws for this option as it does at the system's limit of threads.
  const execArgv = ['--no-such-option']
  const options = { entry, name: 'refused', timers: systemTimers, execArgv }
  const refused = new OnDemandThread<number, number>(options)
  const outcomes = await Promise.allSettled([refused.call(() => 1), refused.call(() => 2)])
  expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'rejected'])
  execArgv.pop()
  expect(await refused.call(() => 3)).toBe(6)
  await refused.close()
})

it('ends a request that takes too much processor time, and serves the next', async () => {
  const options = { entry, name: 'limited', timers: systemTimers, cpuMsMax: 200 }
  const limited = new OnDemandThread<number, number>(options)
  expect(await Promise.allSettled([limited.call(() => 0), limited.call(() => 1)])).toEqual([
    { status: 'rejected', reason: new ThreadEndedError(false) },
    { status: 'fulfilled', value: 2 },
  ])
  await limited.close()
})

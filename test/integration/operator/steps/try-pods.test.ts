// A spec that cannot work is found out before a pod is touched, and none of it is ignored.

import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { ApiError } from '../../../support/kube-api/store.ts'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage
let before: string[]

beforeEach(async () => {
  stage = await Stage.open()
  stage.create()
  await stage.settle()
  before = stage.podUids()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const withPool = (over: object) => specOf({ nodePools: [poolOf(3, over)] })
const budget = () => stage.list('policy/v1/poddisruptionbudgets')[0]?.['spec']
const untouched = () => stage.podUids().filter((uid) => before.includes(uid))

describe('an invalid config', () => {
  it.each([
    [{ 'log.retension.ms': 5_000 }, 'the nearest one is log.retention.ms'],
    [{ 'log.retention.ms': 'long' }, 'log.retention.ms'],
    [{ 'broker.heartbeat.interval.ms': 9_000 }, 'broker.session.timeout.ms'],
    [{ 'log.retention.ms': 5, 'super.users': 'User:eve' }, 'remove super.users, which other'],
    [{ 'log.retention.ms=5\nsuper.users': 'User:eve' }, 'is no config'],
    [{ 'log.retention.ms': { toString: 1 } }, 'log.retention.ms'],
  ])('%j reaches no node, and the conditions say why', async (config, why) => {
    const properties = stage.properties('c-nodes-1')
    stage.change(specOf({ config }))
    await stage.passes(3)
    expect(untouched()).toHaveLength(3)
    expect(stage.properties('c-nodes-1')).toBe(properties)
    expect(stage.cluster.defaults).toEqual({})
    for (const type of ['ConfigApplied', 'Ready']) {
      expect(stage.condition(type)).toMatchObject({ status: 'False', reason: 'InvalidConfig' })
      expect(stage.condition(type)?.message).toContain(why)
    }
  })

  it('lets a lost pod return with the last valid one, and replaces it after the fix', async () => {
    const fixed = { 'socket.listen.backlog.size': 99 }
    stage.change(specOf({ config: { ...fixed, 'log.retention.ms': 'long' } }))
    stage.deletePod('c-nodes-1')
    await stage.passes(2)
    before = stage.podUids()
    expect(before).toHaveLength(3)
    stage.change(specOf({ config: fixed }))
    await stage.settle()
    expect(untouched()).toEqual([])
  })

  it('is left to the nodes if they run another release', async () => {
    stage.change(specOf({ version: '9.0.0', config: { 'samsa.of.the.future': 1 } }))
    await stage.settle()
    expect(stage.properties('c-nodes-1')).toContain('samsa.of.the.future=1')
    stage.change(specOf({ version: '9.0.0', config: { 'listener.name.operator.x': 1 } }))
    await stage.pass()
    expect(stage.condition('Ready')?.reason).toBe('InvalidConfig')
  })
})

it('a config takes booleans, fractions, units and lists, and passes over a key without a value', async () => {
  const config = {
    'unclean.leader.election.enable': false,
    'log.cleaner.min.cleanable.ratio': 0.1,
    'log.cleanup.policy': ['compact', 'delete'],
    'log.flush.interval.messages': 2 ** 63,
    'log.retention.ms': null,
    'log.roll.ms': '14d',
  }
  stage.change(specOf({ config }))
  await stage.settle()
  expect(stage.cluster.defaults).toEqual({
    'unclean.leader.election.enable': 'false',
    'log.cleaner.min.cleanable.ratio': '0.1',
    'log.cleanup.policy': 'compact,delete',
    'log.flush.interval.messages': '9223372036854775807',
    'log.roll.ms': '1209600000',
  })
})

describe('a memory limit', () => {
  const limited = (memory: unknown) => ({ resources: { limits: { memory } } })

  it.each([
    limited('64Mi'),
    limited('512m'),
    limited(1_000_000),
    { template: { pod: { containers: [{ name: 'samsa', ...limited('127Mi') }] } } },
  ])('below the minimum restarts nothing: %j', async (pool) => {
    stage.change(withPool(pool))
    await stage.passes(3)
    expect(untouched()).toHaveLength(3)
    expect(stage.condition('Ready')).toMatchObject({ status: 'False', reason: 'InvalidConfig' })
    expect(stage.condition('Ready')?.message).toContain('resources.limits.memory to 128Mi or more')
    expect(budget()).toMatchObject({ minAvailable: 3 })
  })

  it('at the minimum is applied', async () => {
    stage.change(withPool(limited('128Mi')))
    await stage.settle()
    expect(untouched()).toEqual([])
  })
})

describe('under a ResourceQuota', () => {
  /** Words its refusal as the API server does. */
  function limitMemory(limitMi: number): void {
    const miOf = (pod: object) =>
      Number(/"limits":{"memory":"(\d+)Mi/.exec(JSON.stringify(pod))?.[1])
    stage.server.store.admit = (collection, object, former) => {
      if (collection !== 'v1/pods' || former !== undefined) return object
      const usedMi = stage.list(collection).reduce((sum, pod) => sum + miOf(pod), 0)
      if (usedMi + miOf(object) <= limitMi) return object
      const [asked, used, limit] = [miOf(object), usedMi, limitMi].map(
        (mi) => `limits.memory=${mi}Mi`,
      )
      const text = `exceeded quota: q, requested: ${asked}, used: ${used}, limited: ${limit}`
      throw new ApiError(403, 'Forbidden', `pods "${object.metadata.name}" is forbidden: ${text}`)
    }
  }

  it('a pod stays whose successor would not fit', async () => {
    limitMemory(3 * 768 + 300)
    stage.change(withPool({ resources: { limits: { memory: '1024Mi' } } }))
    await stage.passes(10)
    expect(stage.podUids()).toHaveLength(3)
    expect(untouched()).toHaveLength(2)
    expect(stage.condition('Ready')?.message).toContain('its successor is refused: pods "c-nodes-')
    expect(budget()).toMatchObject({ minAvailable: 3 })
  })

  it('a replaced pod waits for its predecessor to stop counting, then returns as it was', async () => {
    stage.change(withPool({ resources: { limits: { memory: '1024Mi' } } }))
    await stage.pass()
    limitMemory(3 * 768)
    await stage.passes(2)
    expect(stage.podUids()).toHaveLength(2)
    stage.nowMs += 60_000
    await stage.pass()
    before = stage.podUids()
    await stage.passes(3)
    expect(untouched()).toHaveLength(3)
    expect(stage.condition('Ready')?.message).toContain('exceeded quota')
    stage.deletePod('c-nodes-1')
    await stage.pass()
    expect(stage.podUids()).toHaveLength(2)
  })

  it('pods that fill it exactly are replaced', async () => {
    limitMemory(3 * 768)
    stage.annotate({ 'samsa.io/restart-at': 'now' })
    await stage.settle()
    expect(untouched()).toEqual([])
  })
})

describe('a template', () => {
  const tolerations = [{ key: 'kafka', operator: 'Exists' }]

  it("in Strimzi's form takes effect", async () => {
    const metadata = { labels: { team: 'a' } }
    stage.change(withPool({ template: { pod: { metadata, tolerations } } }))
    await stage.settle()
    for (const pod of stage.list('v1/pods')) {
      expect(pod).toMatchObject({ metadata, spec: { tolerations } })
      expect(pod).not.toHaveProperty('tolerations')
    }
  })

  it('with a field that Kubernetes does not know restarts nothing', async () => {
    stage.server.fault = ({ query }) =>
      query.get('fieldValidation') === 'Strict' ? { status: 400 } : undefined
    stage.change(withPool({ template: { pod: { toleration: tolerations } } }))
    await stage.passes(3)
    expect(untouched()).toHaveLength(3)
    expect(stage.condition('Ready')?.message).toContain('correct template.pod or resources of pool')
    // Kubernetes drops the field, so an evicted pod returns.
    expect(budget()).toMatchObject({ minAvailable: 2 })
  })

  it.each([{}, { updatePolicy: { type: 'OnApproval' } }])(
    'that Kubernetes refuses stops evictions from the first pass: %j',
    async (policy) => {
      stage.server.store.admit = (collection, object) => {
        if (collection !== 'v1/pods' || !JSON.stringify(object).includes('nope')) return object
        throw new ApiError(403, 'Forbidden', 'no PriorityClass with name nope was found')
      }
      stage.change({ ...withPool({ template: { pod: { priorityClassName: 'nope' } } }), ...policy })
      await stage.pass()
      expect(budget()).toMatchObject({ minAvailable: 3 })
      expect(stage.condition('DisruptionAllowed')).toMatchObject({
        reason: 'PodCannotReturn',
        message: expect.stringContaining('could not be made again: no PriorityClass'),
      })
      stage.change(specOf())
      await stage.pass()
      expect(budget()).toMatchObject({ minAvailable: 2 })
    },
  )
})

it.each([
  [withPool({ template: { pod: { priorityClassName: 'nope' } } }), 'Refused'],
  [withPool({ resources: { limits: { memory: '64Mi' } } }), 'InvalidConfig'],
  [specOf({ version: '1.0.0-nope' }), 'Refused'],
  [specOf({ template: { pod: { metadata: { labels: { team: 'nope' } } } } }), 'Refused'],
])('a lost pod returns as it was under spec %#, and follows the fix', async (spec, reason) => {
  const specAt = (name: string) =>
    stage.list('v1/pods').find((one) => one.metadata.name === name)?.['spec']
  const former = specAt('c-nodes-1')
  stage.server.store.admit = (collection, object) => {
    if (collection !== 'v1/pods' || !JSON.stringify(object).includes('nope')) return object
    throw new ApiError(403, 'Forbidden', 'no PriorityClass with name nope was found')
  }
  stage.change(spec)
  await stage.pass()
  stage.deletePod('c-nodes-1')
  await stage.passes(3)
  expect(specAt('c-nodes-1')).toEqual(former)
  expect(untouched()).toHaveLength(2)
  expect(stage.condition('Ready')).toMatchObject({ status: 'False', reason })
  stage.change(withPool({ template: { pod: { priorityClassName: 'high' } } }))
  await stage.settle()
  expect(specAt('c-nodes-1')).toMatchObject({ priorityClassName: 'high' })
})

it('refuses a release before 0.5.0, and a rolling upgrade from one', async () => {
  const before = stage.podUids()
  stage.change(specOf({ version: '0.4.0' }))
  await stage.passes(2)
  expect(stage.condition('Ready')).toMatchObject({ status: 'False', reason: 'ReleaseTooOld' })
  expect(stage.podUids()).toEqual(before)
  stage.change(specOf({ image: 'samsa:0.4.0' }))
  await stage.settle()
  const old = stage.podUids()
  stage.change(specOf())
  await stage.passes(2)
  expect(stage.condition('Ready')?.message).toContain('a rolling upgrade begins at 0.5.0')
  expect(stage.podUids()).toEqual(old)
  stage.change(specOf({ version: '0.5.0' }))
  await stage.settle()
  expect(stage.condition('Ready')?.status).toBe('True')
})

it("a lost pod returns with its release while the operator's image is refused", async () => {
  const leases = () => stage.list('v1/pods').map((one) => JSON.stringify(one).includes('/leases'))
  stage.change(specOf({ version: '0.5.0' }))
  await stage.settle()
  stage.server.store.admit = (collection, object) => {
    if (collection !== 'v1/pods' || !JSON.stringify(object).includes('samsa:test')) return object
    throw new ApiError(403, 'Forbidden', 'the image is not signed')
  }
  stage.change(specOf())
  stage.deletePod('c-nodes-1')
  await stage.passes(2)
  expect(leases()).toEqual([false, false, false])
})

it('fields and configs without effect are named, and warned of once', async () => {
  const listeners = [{ name: 'plain', port: 9092, type: 'internal', sourceRanges: ['10.0.0.0/8'] }]
  const nodePools = [poolOf(3, { template: { service: {} } })]
  stage.change(specOf({ listeners, nodePools, config: { 'num.io.threads': 4 } }))
  await stage.settle()
  await stage.pass()
  const { reason, message = '' } = stage.condition('ConfigApplied') ?? {}
  expect(reason).toBe('NoEffect')
  expect(message.match(/[\w.]+( of \w+ \w+)?(?= has no effect)/g)).toEqual([
    'sourceRanges of listener plain',
    'template.service of pool nodes',
    'num.io.threads',
  ])
  expect(stage.events('NoEffect')).toEqual([message])
})

it.each([
  [
    { exitCode: 2, message: '{"msg":"a line"}\nsamsa: no such key\n' },
    'code 2: samsa: no such key',
  ],
  [{ exitCode: 137, reason: 'OOMKilled' }, 'it ran out of memory'],
])('the condition says why a node does not start: %j', async (terminated, why) => {
  const state = { waiting: { reason: 'CrashLoopBackOff', message: 'back-off 10s' } }
  const status = { conditions: [], containerStatuses: [{ state, lastState: { terminated } }] }
  const place = { collection: 'v1/pods', namespace: 'ns', name: 'c-nodes-1' }
  expect(JSON.stringify(stage.server.store.get(place))).toContain('FallbackToLogsOnError')
  stage.server.store.mergePatch(place, { status }, 'status')
  await stage.pass()
  expect(stage.condition('PodsReady')?.message).toContain(why)
})

it('the condition tells a machine that is silent from a pod that starts', async () => {
  const place = { collection: 'v1/pods', namespace: 'ns', name: 'c-nodes-1' }
  stage.server.store.mergePatch(place, { spec: { nodeName: 'node-3' } })
  const messageWith = async (status: string) => {
    const conditions = [
      { type: 'Ready', status: 'False' },
      { type: 'ContainersReady', status },
    ]
    stage.server.store.mergePatch(place, { status: { conditions } }, 'status')
    await stage.pass()
    return stage.condition('PodsReady')?.message
  }
  expect(await messageWith('False')).toBe('c-nodes-1 is starting')
  expect(await messageWith('True')).toMatch(
    /^the machine node-3 of c-nodes-1 does not respond: .*out-of-service/,
  )
})

it('a dynamic config that is removed restarts the nodes that have it from their file', async () => {
  stage.change(specOf({ config: { 'log.retention.ms': 5_000 } }))
  stage.deletePod('c-nodes-1')
  await stage.settle()
  before = stage.podUids()
  stage.change(specOf())
  await stage.settle()
  expect(untouched()).toHaveLength(2)
  expect(stage.events('PodReplaced')).toEqual([
    expect.stringContaining('c-nodes-1: it started with log.retention.ms'),
  ])
})

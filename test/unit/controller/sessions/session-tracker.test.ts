// When brokers are fenced and when they must not be, with scripted brokers and controllers.

import { describe, expect, it } from 'vitest'
import { SessionCluster } from '../../../support/controller/sessions.ts'

describe('a broker that sends heartbeats', () => {
  it('stays unfenced', () => {
    const cluster = new SessionCluster(3)
    cluster.run(60_000)
    expect(cluster.fencings).toEqual([])
    expect(cluster.tracker.counts()).toEqual({ connected: 3, fenced: 0, unfenced: 3 })
  })

  it('is fenced one session timeout after its last heartbeat', () => {
    const cluster = new SessionCluster(3)
    cluster.run(1_000)
    const silentSinceMs = cluster.nowMs
    cluster.broker(2).alive = false
    cluster.run(2_000)
    expect(cluster.fencings).toMatchObject([{ brokerId: 2, reason: 'session timed out' }])
    const afterMs = (cluster.fencings[0]?.atMs ?? 0) - silentSinceMs
    expect(afterMs).toBeGreaterThan(800)
    expect(afterMs).toBeLessThanOrEqual(1_050)
  })

  it('is unfenced after a pause, once it has applied its own fencing', () => {
    const cluster = new SessionCluster(3)
    cluster.run(500)
    const broker = cluster.broker(2)
    broker.alive = false
    cluster.run(1_500)
    broker.alive = true
    cluster.run(1_000)
    expect(broker.fenced).toBe(true)
    broker.appliedOffset = cluster.offset
    cluster.run(250)
    expect(broker.fenced).toBe(false)
    expect(cluster.fencings).toHaveLength(1)
  })
})

describe('a broken stream', () => {
  it('fences the broker at once if its address refuses connections', () => {
    const cluster = new SessionCluster(3)
    cluster.run(1_000)
    cluster.kill(3)
    expect(cluster.fencings).toEqual([
      { brokerId: 3, atMs: cluster.nowMs, reason: 'connection refused' },
    ])
  })

  it('fences the broker as soon as a later probe is refused', () => {
    const cluster = new SessionCluster(3)
    cluster.breakStream(1)
    Object.assign(cluster.broker(1), { alive: false, refuses: true })
    cluster.run(100)
    expect(cluster.fencings).toMatchObject([{ brokerId: 1, reason: 'connection refused' }])
  })

  it('does not fence a broker that reconnects in time', () => {
    const cluster = new SessionCluster(3)
    cluster.breakStream(1)
    cluster.run(700)
    cluster.connect(1)
    cluster.run(5_000)
    expect(cluster.fencings).toEqual([])
  })

  it('is ignored if it is reported after the broker has reconnected', () => {
    const cluster = new SessionCluster(2)
    cluster.input({ type: 'probed', brokerId: 1, epoch: 1, refused: true })
    cluster.input({ type: 'closed', brokerId: 1, epoch: 0 })
    expect(cluster.asked).toEqual([])
  })

  it('fences the broker after the session timeout if its address does not answer', () => {
    const cluster = new SessionCluster(3)
    cluster.run(1_000)
    cluster.broker(1).alive = false
    cluster.breakStream(1)
    cluster.run(900)
    expect(cluster.fencings).toEqual([])
    cluster.run(200)
    expect(cluster.fencings).toMatchObject([{ brokerId: 1, reason: 'session timed out' }])
  })

  it('fences four killed brokers of five at once', () => {
    const cluster = new SessionCluster(5)
    for (const id of [1, 2, 3, 4]) cluster.kill(id)
    expect(cluster.fencings).toHaveLength(4)
  })
})

describe('missed heartbeats that the controller may have caused', () => {
  it('fence no broker if the controller was paused', () => {
    const cluster = new SessionCluster(3)
    cluster.run(1_000)
    cluster.pauseController(30_000)
    cluster.run(5_000)
    expect(cluster.fencings).toEqual([])
  })

  it('still fence a broker that died during the pause', () => {
    const cluster = new SessionCluster(3)
    cluster.run(1_000)
    cluster.broker(1).alive = false
    cluster.pauseController(30_000)
    cluster.run(1_100)
    expect(cluster.fencings).toMatchObject([{ brokerId: 1, reason: 'session timed out' }])
  })

  it('get one more session timeout if most brokers miss them at once (KAFKA-15019)', () => {
    const cluster = new SessionCluster(5)
    cluster.run(1_000)
    for (const id of [1, 2, 3]) cluster.broker(id).alive = false
    cluster.run(1_500)
    expect(cluster.fencings).toEqual([])
    for (const id of [1, 2]) cluster.broker(id).alive = true
    cluster.run(1_500)
    expect(cluster.fencings.map(({ brokerId }) => brokerId)).toEqual([3])
  })

  it('fence all silent brokers except the last, until its stream breaks', () => {
    const cluster = new SessionCluster(5)
    for (const id of [1, 2, 3, 4, 5]) cluster.broker(id).alive = false
    cluster.run(2_300)
    expect(cluster.fencings).toHaveLength(4)
    const [last = 0] = [1, 2, 3, 4, 5].filter((id) => !cluster.broker(id).fenced)
    cluster.breakStream(last)
    cluster.run(100)
    expect(cluster.fencings).toHaveLength(5)
  })
})

describe('after all brokers were down', () => {
  function restarted(ids: readonly number[]): SessionCluster {
    const cluster = new SessionCluster(3)
    for (const id of ids) cluster.kill(id)
    for (const id of ids) {
      const running = { alive: true, refuses: false, appliedOffset: cluster.offset }
      Object.assign(cluster.broker(id), running)
      cluster.connect(id)
    }
    cluster.run(1_000)
    expect(cluster.tracker.counts().unfenced).toBe(3)
    cluster.fencings.length = 0
    return cluster
  }

  function fencedBySilence(cluster: SessionCluster, ms: number): number[] {
    cluster.broker(2).alive = false
    cluster.run(ms)
    return cluster.fencings.map(({ brokerId }) => brokerId)
  }

  it('a silent broker gets a longer timeout for its startup, and is then fenced', () => {
    const cluster = restarted([1, 2, 3])
    expect(fencedBySilence(cluster, 2_500)).toEqual([])
    expect(fencedBySilence(cluster, 600)).toEqual([2])
  })

  it('a killed broker is fenced at once', () => {
    const cluster = restarted([1, 2, 3])
    cluster.kill(2)
    expect(cluster.fencings).toMatchObject([{ brokerId: 2, reason: 'connection refused' }])
  })

  it('the usual timeout applies again after the warm-up', () => {
    const cluster = restarted([1, 2, 3])
    cluster.run(cluster.options.warmUpMs)
    expect(fencedBySilence(cluster, 1_100)).toEqual([2])
  })

  it('the usual timeout applies if one broker stayed up', () => {
    expect(fencedBySilence(restarted([2, 3]), 1_100)).toEqual([2])
  })
})

describe('a new active controller', () => {
  it('does not fence brokers that connect after the failover', () => {
    const cluster = new SessionCluster(3)
    cluster.run(1_000)
    cluster.activate()
    cluster.run(60)
    for (const id of [1, 2, 3]) cluster.connect(id)
    cluster.run(5_000)
    expect(cluster.fencings).toEqual([])
  })

  it('probes brokers that do not connect, and fences the dead ones', () => {
    const cluster = new SessionCluster(3)
    Object.assign(cluster.broker(1), { alive: false, refuses: true })
    cluster.activate()
    for (const id of [2, 3]) cluster.connect(id)
    cluster.run(150)
    expect(cluster.fencings).toMatchObject([{ brokerId: 1, reason: 'connection refused' }])
  })

  it('fences an unreachable broker only after a full session timeout', () => {
    const cluster = new SessionCluster(3)
    cluster.broker(1).alive = false
    cluster.activate()
    for (const id of [2, 3]) cluster.connect(id)
    cluster.run(950)
    expect(cluster.fencings).toEqual([])
    cluster.run(150)
    expect(cluster.fencings).toMatchObject([{ brokerId: 1, reason: 'session timed out' }])
  })

  it("counts the previous leader's silence, but waits at least half a session timeout", () => {
    for (const silentMs of [400, 500, 2_000]) {
      const cluster = new SessionCluster(3)
      cluster.broker(1).alive = false
      cluster.activate({ brokerId: 1, silentMs })
      const activatedMs = cluster.nowMs
      for (const id of [2, 3]) cluster.connect(id)
      cluster.run(2_000)
      expect(cluster.fencings).toMatchObject([{ brokerId: 1, reason: 'session timed out' }])
      const leftMs = Math.max(500, 1_000 - silentMs)
      const tookMs = (cluster.fencings[0]?.atMs ?? 0) - activatedMs
      expect(tookMs).toBeGreaterThan(leftMs)
      expect(tookMs).toBeLessThanOrEqual(leftMs + cluster.options.tickMs)
    }
  })

  it("ignores the previous leader's silence after a long time without a leader", () => {
    const cluster = new SessionCluster(3)
    cluster.broker(1).alive = false
    cluster.activate({ brokerId: 1, silentMs: 2_001 })
    for (const id of [2, 3]) cluster.connect(id)
    cluster.run(1_000)
    expect(cluster.fencings).toEqual([])
  })

  it("does not fence the previous leader's broker if it connects in time", () => {
    const cluster = new SessionCluster(3)
    cluster.activate({ brokerId: 1, silentMs: 2_000 })
    for (const id of [2, 3]) cluster.connect(id)
    cluster.run(450)
    cluster.connect(1)
    cluster.run(5_000)
    expect(cluster.fencings).toEqual([])
  })

  it("does not fence the previous leader's broker while no other broker has connected", () => {
    const cluster = new SessionCluster(3)
    cluster.activate({ brokerId: 1, silentMs: 2_000 })
    cluster.run(1_400)
    for (const id of [1, 2, 3]) cluster.connect(id)
    cluster.run(5_000)
    expect(cluster.fencings).toEqual([])
  })

  it('does nothing once it is no longer active', () => {
    const cluster = new SessionCluster(3)
    cluster.input({ type: 'deactivated' })
    for (const broker of cluster.brokers.values()) broker.alive = false
    cluster.run(10_000)
    expect(cluster.asked).toEqual([])
    expect(cluster.tracker.counts()).toEqual({ connected: 0, fenced: 0, unfenced: 0 })
  })
})

describe('another process with the id of a broker', () => {
  it('must wait while the first process sends heartbeats', () => {
    const cluster = new SessionCluster(3)
    cluster.run(1_000)
    expect(cluster.tracker.isAlive(1, cluster.nowMs)).toBe(true)
    expect(cluster.tracker.isAlive(9, cluster.nowMs)).toBe(false)
  })

  it("may register once the first one's stream breaks or its session times out", () => {
    const cluster = new SessionCluster(3)
    cluster.run(1_000)
    cluster.breakStream(1)
    expect(cluster.tracker.isAlive(1, cluster.nowMs)).toBe(false)
    cluster.broker(2).alive = false
    cluster.run(1_100)
    expect(cluster.tracker.isAlive(2, cluster.nowMs)).toBe(false)
  })

  it('must wait until a new active controller has probed the first process', () => {
    const cluster = new SessionCluster(3)
    cluster.activate()
    expect(cluster.tracker.isAlive(1, cluster.nowMs)).toBe(true)
    cluster.run(100)
    expect(cluster.tracker.isAlive(1, cluster.nowMs)).toBe(false)
  })

  it('starts fenced with a new session, and is unfenced once it has caught up', () => {
    const cluster = new SessionCluster(3)
    cluster.kill(1)
    const broker = cluster.broker(1)
    const appliedOffset = cluster.offset
    Object.assign(broker, { epoch: 7, fenced: true, alive: true, refuses: false })
    cluster.offset++
    cluster.commit()
    cluster.connect(1)
    cluster.run(1_000)
    expect(broker.fenced).toBe(true)
    broker.appliedOffset = appliedOffset + 1
    cluster.run(1_000)
    expect(broker.fenced).toBe(false)
    expect(cluster.tracker.state({ brokerId: 1, epoch: 7 })).toEqual({
      epoch: 7,
      fenced: false,
      mayStop: false,
    })
    expect(cluster.tracker.state({ brokerId: 1, epoch: 1 })).toBeNull()
  })
})

describe('a broker that wants to stop', () => {
  it('may stop once it leads no partition and the other brokers have applied that', () => {
    const cluster = new SessionCluster(3)
    cluster.run(1_000)
    cluster.remainingLeaders = 2
    cluster.broker(1).wantsShutdown = true
    const mayStop = () => cluster.tracker.state({ brokerId: 1, epoch: 1 })?.mayStop
    cluster.run(400)
    expect(mayStop()).toBe(false)
    cluster.remainingLeaders = 0
    cluster.run(400)
    expect(mayStop()).toBe(false)
    for (const id of [2, 3]) cluster.broker(id).appliedOffset = cluster.offset
    cluster.run(400)
    expect(mayStop()).toBe(true)
    cluster.breakStream(1)
    expect(cluster.fencings).toMatchObject([{ brokerId: 1, reason: 'stopped' }])
  })

  it('may stop at once if it is fenced, and is not unfenced', () => {
    const cluster = new SessionCluster(1)
    cluster.broker(1).fenced = true
    cluster.broker(1).wantsShutdown = true
    cluster.commit()
    cluster.broker(1).appliedOffset = cluster.offset
    cluster.run(400)
    expect(cluster.tracker.state({ brokerId: 1, epoch: 1 })?.mayStop).toBe(true)
    expect(cluster.asked).toEqual([])
  })
})

describe('a fencing that the controller could not commit', () => {
  it('is retried', () => {
    const cluster = new SessionCluster(3)
    cluster.commits = false
    cluster.kill(1)
    cluster.run(200)
    expect(cluster.effects.filter(({ type }) => type === 'fence').length).toBeGreaterThan(1)
    expect(cluster.broker(1).fenced).toBe(false)
    cluster.commits = true
    cluster.run(100)
    expect(cluster.broker(1).fenced).toBe(true)
  })
})

describe('after a live broker was fenced', () => {
  function stall(cluster: SessionCluster, id: number, ms: number): void {
    const broker = cluster.broker(id)
    broker.alive = false
    cluster.run(ms)
    Object.assign(broker, { alive: true, appliedOffset: cluster.offset })
    cluster.run(500)
  }

  function afterStall(ms: number): SessionCluster {
    const cluster = new SessionCluster(3)
    stall(cluster, 2, ms)
    expect(cluster.fencings.splice(0)).toHaveLength(1)
    expect(cluster.broker(2).fenced).toBe(false)
    return cluster
  }

  const timeoutOf = ({ tracker, nowMs }: SessionCluster) => tracker.sessionTimeoutMs(nowMs)

  it('the mistake is reported, and such a stall fences no broker again', () => {
    const cluster = afterStall(2_000)
    for (const id of [2, 3, 1]) stall(cluster, id, 3_000)
    expect(cluster.fencings).toEqual([])
    expect(cluster.asked.filter(({ type }) => type === 'misjudged')).toMatchObject([
      { brokerId: 2 },
    ])
  })

  it('a killed broker is fenced at once', () => {
    const cluster = afterStall(5_000)
    cluster.kill(2)
    expect(cluster.fencings).toMatchObject([{ atMs: cluster.nowMs, reason: 'connection refused' }])
  })

  it('a broker that hangs is fenced within the longest timeout', () => {
    const cluster = afterStall(7_000)
    cluster.broker(2).alive = false
    cluster.run(7_500)
    expect(cluster.fencings).toEqual([])
    cluster.run(600)
    expect(cluster.fencings).toMatchObject([{ brokerId: 2, reason: 'session timed out' }])
  })

  it('the timeout stays up while brokers stall, and is the usual one half an hour later', () => {
    const cluster = afterStall(2_000)
    for (let stalls = 0; stalls < 10; stalls++) {
      cluster.run(300_000)
      stall(cluster, 1, 2_000)
    }
    expect(cluster.fencings).toEqual([])
    cluster.run(1_800_000)
    expect(timeoutOf(cluster)).toBe(1_000)
  })

  it('the next controller learns the timeout from any broker', () => {
    const { tracker, nowMs } = afterStall(2_000)
    const next = new SessionCluster(3)
    next.connect(1, tracker.grownTimeoutMs(nowMs))
    stall(next, 2, 3_000)
    expect(next.fencings).toEqual([])
  })

  it('nothing changes if it was away for longer than the longest timeout', () => {
    expect(timeoutOf(afterStall(10_000))).toBe(1_000)
  })

  it('nothing changes if it returns as a new process', () => {
    const cluster = new SessionCluster(3)
    cluster.broker(2).alive = false
    cluster.run(2_000)
    Object.assign(cluster.broker(2), { alive: true, epoch: 7 })
    cluster.commit()
    cluster.connect(2)
    expect([cluster.fencings.length, timeoutOf(cluster)]).toEqual([1, 1_000])
  })
})

// Three nodes, three replicas, acks=all, load on six partitions: nodes are killed in turn, the
// active controller among them, restarted cleanly, frozen and cut off one way. Nothing
// acknowledged is lost, repeated or moved, and the producers wait no longer than promised.

import { setTimeout as delay } from 'node:timers/promises'
import { beforeEach, expect, it } from 'vitest'
import { type GapRow, gapQuantile, measureGaps, printGaps } from '../../support/chaos/gaps.ts'
import { isInSandbox } from '../../support/chaos/sandbox.ts'
import { UnderLoad } from '../../support/chaos/under-load.ts'
import { expectFigure } from '../../support/conformance/figures.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { sizeFromEnvironment, targetKind } from '../../support/conformance/target.ts'

const kills = sizeFromEnvironment('SAMSA_FAILOVER_KILLS', 20)
const restarts = sizeFromEnvironment('SAMSA_FAILOVER_RESTARTS', 6)
const freezes = sizeFromEnvironment('SAMSA_FAILOVER_FREEZES', 4)
const freezeMs = 10_000
const progressMs = 30_000

const killGapMs = 1_000
const restartGapMs = 300
const freezeGapMs = 2_500

conformanceSuite('failover of three nodes under load', [], () => {
  let load: UnderLoad

  beforeEach(async () => {
    load = await UnderLoad.start({ nodes: 3, until: (started) => started.settled() })
    return () => load.close()
  })

  const node = (index: number) => {
    const { nodes } = load.bed.cluster
    const found = nodes[index % nodes.length]
    if (found === undefined) throw new Error('no nodes')
    return found
  }

  /** Measures one row per fault, up to full recovery. */
  const repeat = async (count: number, once: (index: number) => Promise<string>) => {
    const rows: GapRow[] = []
    for (let index = 0; index < count; index++) {
      rows.push(await measureGaps(load.history, load.workload.partitions, () => once(index)))
      await load.settled()
    }
    return rows
  }

  /** Alternates between the next node in turn and the current active controller. */
  const victimOf = async (index: number) => {
    const { leader } = await load.bed.admin.quorum()
    const victim = index % 2 === 0 ? node(index >> 1) : load.bed.cluster.node(leader)
    const office = victim.id === leader ? ', the active controller' : ''
    return { victim, name: `${victim.id}${office}` }
  }

  /** The time limits apply to Samsa only; the other checks hold for any broker. */
  const expectWithin = (rows: readonly GapRow[], share: number, limitMs: number) => {
    if (targetKind() === 'samsa')
      expectFigure(gapQuantile(rows, share), limitMs, 'ms without progress')
  }

  it(`survives ${kills} kills`, async () => {
    const victims = new Set<number>()
    const rows = await repeat(kills, async (index) => {
      const { victim, name } = await victimOf(index)
      victims.add(victim.id)
      const what = `kill -9 of ${name}`
      await load.during('kill', what, async () => {
        await victim.kill9()
        await load.workload.progresses(progressMs)
        await victim.start()
      })
      await load.inSync()
      return what
    })
    printGaps('kill -9', rows)
    expect(victims.size).toBeGreaterThanOrEqual(Math.min(3, Math.ceil(kills / 2)))
    expect(await load.judge()).toEqual([])
    expectWithin(rows, 0.99, killGapMs)
  })

  it(`survives ${restarts} graceful restarts`, async () => {
    const rows = await repeat(restarts, async (index) => {
      const what = `restart of ${node(index).id}`
      await load.during('restart', what, async () => {
        await node(index).stop()
        await node(index).start()
      })
      await load.inSync()
      return what
    })
    printGaps('SIGTERM and start', rows)
    expect(await load.judge()).toEqual([])
    expectWithin(rows, 1, restartGapMs)
  })

  it(`survives ${freezes} nodes frozen for ${freezeMs} ms`, async () => {
    const rows = await repeat(freezes, async (index) => {
      const { victim, name } = await victimOf(index)
      const what = `SIGSTOP of ${name}`
      await load.during('pause', what, async () => {
        victim.pause()
        await delay(freezeMs)
        victim.resume()
      })
      await load.inSync()
      return what
    })
    printGaps('SIGSTOP', rows)
    expect(await load.judge()).toEqual([])
    expectWithin(rows, 1, freezeGapMs)
  })

  it.runIf(isInSandbox())('survives nodes whose outgoing traffic is dropped', async () => {
    const { network } = load.bed
    const rows = await repeat(freezes, async (index) => {
      const { victim, name } = await victimOf(index)
      const what = `nobody hears ${name}`
      await load.during('mute', what, async () => {
        network?.mute(victim.id)
        await delay(freezeMs)
        network?.heal()
      })
      await load.inSync()
      return what
    })
    printGaps('one-way partition', rows)
    expect(await load.judge()).toEqual([])
    expectWithin(rows, 1, freezeGapMs)
  })
})

// What a worker tells a new leader, and in which order.

import { SamsaError } from '@samsa/client/errors'
import { KeptLocks, type Lock } from '@samsa/client/kept-locks'
import type { WorkLink } from '@samsa/client/work-link'
import { type AcknowledgementInit, AcknowledgeType } from '@samsa/proto/grpc/gen/storage'
import { expect, it, onTestFinished } from 'vitest'
import { turns } from '../../support/turns.ts'

const { ACKNOWLEDGE_ACCEPT: accept, ACKNOWLEDGE_RENEW: renew } = AcknowledgeType
const claimed = [AcknowledgeType.ACKNOWLEDGE_CLAIMED, undefined]
const at = { topicId: 'id', partition: 0 }
const lockAt = (offset: number): Lock => ({
  ...at,
  firstOffset: offset,
  lastOffset: offset,
  deliveryCount: 1,
})

class Link {
  isOpen = true
  readonly sent: unknown[] = []
  readonly #open: PromiseWithResolvers<void>[] = []
  readonly link = this as unknown as WorkLink

  acknowledge({ type, firstOffset }: AcknowledgementInit): Promise<void> {
    const result = Promise.withResolvers<void>()
    this.sent.push([type, firstOffset])
    this.#open.push(result)
    return result.promise
  }

  confirm(): void {
    for (const { resolve } of this.#open.splice(0)) resolve()
  }

  end(): void {
    this.isOpen = false
    const error = new SamsaError('NETWORK_EXCEPTION', 'it has ended', { retriable: true })
    for (const { reject } of this.#open.splice(0)) reject(error)
  }
}

function working(...held: Lock[]) {
  const closing = new AbortController()
  onTestFinished(() => closing.abort())
  let leader = new Link()
  const locks = new KeptLocks({
    linkFor: async () => leader.link,
    onFailed() {},
    retryTimeoutMs: Infinity,
    signal: closing.signal,
  })
  locks.serve(leader.link, at)
  for (const lock of held) locks.add({ lock, link: leader.link, onLost() {} })
  const elect = () => {
    const former = leader
    leader = new Link()
    former.end()
    locks.move(former.link, () => true)
    return leader
  }
  return { locks, elect }
}

const within = { timeout: 30_000, interval: 5 }

it('tells each new leader that it holds nothing', async () => {
  const { elect } = working()
  for (const _ of [1, 2]) {
    const leader = elect()
    await expect.poll(() => leader.sent, within).toEqual([claimed])
    leader.confirm()
    await turns(1)
  }
})

it('ends its claims only after its renewals and its repeated acknowledgements', async () => {
  const [running, finished] = [lockAt(1), lockAt(2)]
  const { locks, elect } = working(running, finished)
  const accepted = locks.acknowledge(finished, { type: accept })
  const leader = elect()
  const first = [
    [renew, 1],
    [accept, 2],
  ]
  await expect.poll(() => leader.sent, within).toEqual(first)
  leader.confirm()
  await accepted
  await expect.poll(() => leader.sent, within).toEqual([...first, claimed])
})

it('begins anew if the leader changes again meanwhile', async () => {
  const { elect } = working(lockAt(1))
  const second = elect()
  await expect.poll(() => second.sent, within).toEqual([[renew, 1]])
  second.confirm()
  const third = elect()
  await expect.poll(() => third.sent, within).toEqual([[renew, 1]])
  third.confirm()
  await expect.poll(() => third.sent, within).toEqual([[renew, 1], claimed])
})

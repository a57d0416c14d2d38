// Which policy a queue gets, and what a change of policies does to the messages that it has.

import type { Options } from 'amqplib'
import { expect } from 'vitest'
import { manage, nodeAt } from '../../../support/rabbit/broker.ts'
import {
  consume,
  letters,
  queueKinds,
  quorum,
  type Scenario,
  type Scene,
} from '../../../support/rabbit/scene.ts'

const call = ({ broker }: Scene, request: string, body?: object) =>
  manage(nodeAt(broker, 2), request, body)

/** Returns the policy's path. */
async function putPolicy(scene: Scene, pattern: string, definition: object, priority = 0) {
  const path = `policies/%2F/${pattern}-${priority}`
  const { status } = await call(scene, `PUT ${path}`, { pattern, definition, priority })
  expect(status).toBeLessThan(300)
  return path
}

/** Waits until a message has expired that is younger than all others. */
async function outlast(scene: Scene, messageTtl: number): Promise<void> {
  const deadLetterRoutingKey = await scene.queue()
  await scene.queue({ messageTtl, deadLetterExchange: '', deadLetterRoutingKey }, 'x')
  await scene.get(deadLetterRoutingKey)
}

export function policies(scenario: Scenario): void {
  for (const [type, foreign] of [
    ['classic', { 'delivery-limit': 2 }],
    ['classic', { 'dead-letter-strategy': 'at-least-once' }],
    ['classic', { 'max-in-memory-length': 5 }],
    ['quorum', { 'queue-mode': 'lazy' }],
    ['quorum', { 'queue-master-locator': 'client-local' }],
  ] as const) {
    scenario(`a ${type} queue passes over one with ${Object.keys(foreign)[0]}`, async (scene) => {
      const queue = await scene.queue({ arguments: { 'x-queue-type': type } })
      await putPolicy(scene, queue, { ...foreign, 'max-length': 1 }, 9)
      await putPolicy(scene, queue, { 'max-length': 2 }, 1)
      await scene.send(queue, 'abc')
      expect(await scene.drain(queue)).toBe('bc')
    })
  }
  for (const [name, kind] of [...queueKinds, ['a quorum queue', { arguments: quorum }] as const]) {
    timesToLive((what, play) => scenario(`${what}, in ${name}`, play), kind)
  }
  for (const [name, kind] of queueKinds) {
    scenario(`a message-ttl of 0 pushes out no older message, in ${name}`, async (scene) => {
      const queue = await scene.queue({ ...kind, maxLength: 2 }, 'ab')
      await putPolicy(scene, queue, { 'message-ttl': 0 })
      await scene.send(queue, 'x'.repeat(50))
      await scene.get(queue)
      await scene.send(queue, 'y')
      await scene.untilReady(queue, 1)
      const inbox = await consume(scene.consumer, queue)
      await inbox.has(1)
      await scene.send(queue, 'c')
      expect(letters(await inbox.has(2))).toBe('bc')
    })
  }
}

function timesToLive(scenario: Scenario, kind: Options.AssertQueue): void {
  async function withDeadLetters(scene: Scene) {
    const deadLetterRoutingKey = await scene.queue()
    const dead = await consume(scene.consumer, deadLetterRoutingKey, { noAck: true })
    const queue = await scene.queue({ ...kind, deadLetterExchange: '', deadLetterRoutingKey })
    return { queue, dead }
  }

  scenario('a new or lower message-ttl holds only for later messages', async (scene) => {
    const { queue, dead } = await withDeadLetters(scene)
    await scene.send(queue, 'a')
    await putPolicy(scene, queue, { 'message-ttl': 600_000 })
    await scene.send(queue, 'b')
    await putPolicy(scene, queue, { 'message-ttl': 1 })
    await scene.send(queue, 'c')
    await outlast(scene, 20)
    expect(letters([await scene.get(queue), await scene.get(queue)])).toBe('ab')
    expect(letters(await dead.has(1))).toBe('c')
  })

  scenario('so does the message-ttl of a policy that another has hidden', async (scene) => {
    const queue = await scene.queue(kind)
    await putPolicy(scene, queue, { 'message-ttl': 1 })
    const path = await putPolicy(scene, queue, { 'max-length': 9 }, 1)
    await scene.send(queue, 'a')
    await call(scene, `DELETE ${path}`)
    await outlast(scene, 20)
    expect(await scene.drain(queue)).toBe('a')
  })

  scenario('a message expires by a policy that is gone', async (scene) => {
    const { queue, dead } = await withDeadLetters(scene)
    await scene.send(queue, 'a')
    const path = await putPolicy(scene, queue, { 'message-ttl': 1 })
    await scene.send(queue, 'b')
    await call(scene, `DELETE ${path}`)
    await outlast(scene, 20)
    await scene.get(queue)
    expect(letters(await dead.has(1))).toBe('b')
  })
}

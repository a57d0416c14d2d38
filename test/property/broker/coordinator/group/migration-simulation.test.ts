// A group whose consumers change between the classic and the consumer protocol at any moment, with
// restarts of the coordinator and refused writes: a partition never has two owners, no assertion
// fails, and an undisturbed group ends with one owner for each partition.

import { errorCodes } from '@samsa/proto/kafka/errors'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  ClassicTestMember,
  type ClientAssignor,
  cooperatively,
} from '../../../../support/classic-member.ts'
import { TestMember, topicIdOf, topicsNamed } from '../../../../support/consumer-member.ts'
import { GroupDriver } from '../../../../support/group-driver.ts'

const partitionCount = 6
const slot = fc.nat({ max: 3 })
const kinds = ['cooperative', 'eager', 'consumer', 'none'] as const
type Kind = (typeof kinds)[number]

const move = fc.oneof(
  { weight: 10, arbitrary: fc.record({ type: fc.constant('step'), slot }) },
  { weight: 6, arbitrary: fc.record({ type: fc.constant('round') }) },
  {
    weight: 4,
    arbitrary: fc.record({ type: fc.constant('become'), slot, kind: fc.constantFrom(...kinds) }),
  },
  { weight: 1, arbitrary: fc.record({ type: fc.constantFrom('restart', 'refuse'), slot }) },
)
type Move = typeof move extends fc.Arbitrary<infer T> ? T : never
const moves = fc.array(move, { maxLength: 60, size: 'max' })
const policies = fc.constantFrom('BIDIRECTIONAL', 'UPGRADE')

class Simulation {
  readonly #driver = new GroupDriver()
  readonly #members = new Map<number, ClassicTestMember | TestMember>()
  readonly #assign: ClientAssignor
  #startCount = 0

  constructor(migrationPolicy: 'BIDIRECTIONAL' | 'UPGRADE', assign: ClientAssignor) {
    const driver = this.#driver
    driver.topics = topicsNamed({ t: partitionCount })
    driver.config = { ...driver.config, consumer: { ...driver.config.consumer, migrationPolicy } }
    this.#assign = assign
    this.become(0, 'cooperative')
    this.become(3, 'cooperative')
    this.settle(10)
  }

  /** Each partition as often as it has owners. */
  get owned(): number[] {
    const indexOf = (one: number | string) =>
      typeof one === 'number' ? one : Number(one.slice(topicIdOf('t').length + 1))
    return [...this.#members.values()]
      .flatMap(({ owned }) => [...owned].map(indexOf))
      .sort((a, b) => a - b)
  }

  /** Replaces the process in the slot. The last slot is a static member. */
  become(slot: number, kind: Kind): void {
    const old = this.#members.get(slot)
    if (old instanceof ClassicTestMember) old.close()
    else old?.leave(slot === 3 ? -2 : -1)
    this.#members.delete(slot)
    const name = `m${this.#startCount++}`
    const instance = slot === 3 ? { instanceId: 'static' } : {}
    if (kind === 'consumer') {
      this.#members.set(slot, new TestMember(this.#driver, name, { topics: ['t'], ...instance }))
    } else if (kind !== 'none') {
      const isEager = kind === 'eager'
      const supports = isEager ? ['range', 'sticky'] : ['sticky']
      const options = { isEager, supports, assign: this.#assign, ...instance }
      this.#members.set(slot, new ClassicTestMember(this.#driver, name, options))
    }
  }

  make(next: Move, check: () => void): void {
    if (next.type === 'become') this.become(next.slot, next.kind)
    if (next.type === 'step') this.#step(next.slot)
    if (next.type === 'round') this.settle(1, check, 0)
    if (next.type === 'refuse') this.#refuse(next.slot)
    if (next.type === 'restart') {
      for (const one of this.#members.values())
        if (one instanceof ClassicTestMember) one.disconnect()
      this.#driver.restart()
    }
    check()
  }

  settle(rounds: number, check = () => {}, pauseMs = 2_000): void {
    for (let round = 0; round < rounds; round++) {
      for (const slot of this.#members.keys()) {
        this.#step(slot)
        check()
      }
      this.#driver.advance(pauseMs)
    }
  }

  #step(slot: number): void {
    const member = this.#members.get(slot)
    if (member instanceof ClassicTestMember) member.step()
    else member?.beat()
    // These end a Java consumer.
    expect(member?.lastError).not.toBe(errorCodes.GROUP_ID_NOT_FOUND)
  }

  #refuse(slot: number): void {
    const driver = this.#driver
    driver.holdWrites = true
    this.#step(slot)
    driver.holdWrites = false
    while (driver.held.length > 0) driver.endWrite('NOT_ENOUGH_REPLICAS')
    for (const one of this.#members.values()) if (one instanceof TestMember) one.receive()
  }
}

const all = [...Array(partitionCount).keys()]
/** Longer than a session, which a member that has gone may hold the group up for. */
const settlingRounds = 70

it('never gives a partition two owners, and ends with one for each', async () => {
  await fc.assert(
    fc.property(policies, moves, (policy, some) => {
      const simulation = new Simulation(policy, cooperatively(partitionCount))
      const check = () => {
        const { owned } = simulation
        if (new Set(owned).size < owned.length) expect.fail(`the members own ${owned.join()}`)
      }
      for (const next of some) simulation.make(next, check)
      simulation.become(2, 'eager')
      simulation.settle(settlingRounds, check)
      expect(simulation.owned).toEqual(all)
    }),
    { numRuns: 80 },
  )
})

it('corrects whatever the leader of the classic group has assigned', async () => {
  const partitions = fc.array(fc.integer({ min: -1, max: partitionCount + 1 }))
  const assignments = fc.array(partitions, { minLength: 4, maxLength: 4 })
  await fc.assert(
    fc.property(policies, assignments, moves, slot, (policy, assigned, some, last) => {
      const simulation = new Simulation(policy, () => assigned)
      for (const next of some) simulation.make(next, () => {})
      simulation.become(last, 'consumer')
      simulation.settle(settlingRounds)
      expect(simulation.owned).toEqual(all)
    }),
    { numRuns: 40 },
  )
})

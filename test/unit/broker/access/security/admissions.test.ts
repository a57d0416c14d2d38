// When log-ins lapse, on a clock that the test advances.

import { type Admission, Admissions, type LogInEnd } from '@samsa/broker/access/security/admissions'
import type { MetadataImage } from '@samsa/controller/image'
import { emptyImage } from '@samsa/controller/image/draft'
import { expect, it } from 'vitest'
import { brokerWith } from '../../../../support/broker-config.ts'
import { FakeTime } from '../../../../support/fake-time.ts'

const configWith = (users: string) =>
  brokerWith({
    listeners: 'SASL_PLAINTEXT://127.0.0.1:1',
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config': `a.PlainLoginModule required ${users};`,
  })

function setUp() {
  const time = new FakeTime()
  let image: MetadataImage = emptyImage
  let config = configWith('user_pat="a" user_pia="b"')
  const admissions = new Admissions({
    config: () => config,
    metadata: () => image,
    clock: time,
    timers: time,
  })
  const setUser = (name: string, password: string | null) => {
    const hash = { name, algorithm: '', salt: Buffer.alloc(0), digest: Buffer.from(password ?? '') }
    const change = new Map([[name, password === null ? undefined : hash]])
    image = { ...image, passwordHashes: image.passwordHashes.with(change) }
    admissions.onMetadata()
  }
  const setListed = (users: string) => {
    config = configWith(users)
    admissions.onMetadata()
  }
  const ended: string[] = []
  const connect = (name: string, terms: Partial<Admission> = {}) => {
    const connection = {
      onLogInEnded: ({ cause }: LogInEnd) => void ended.push(`${name} ${cause}`),
    }
    admissions.watch(connection, { proof: 'stored', name, listener: 'SASL_PLAINTEXT', ...terms })
    return connection
  }
  const endedAfter = (ms: number) => {
    time.advance(ms)
    return ended.splice(0)
  }
  return { time, admissions, setUser, setListed, connect, endedAfter }
}

it('ends the connections of a removed user, also if it is added again at once', () => {
  const { setUser, connect, endedAfter } = setUp()
  for (const name of ['ann', 'bob']) setUser(name, 'old')
  for (const name of ['ann', 'bob']) connect(name)
  connect('ann', { proof: 'other' })
  setUser('bob', 'new')
  setUser('ann', null)
  setUser('ann', 'new')
  expect(endedAfter(1000)).toEqual(['ann removed'])
})

it('ends a connection whose user was removed during its log-in', () => {
  const { connect, endedAfter } = setUp()
  connect('ann')
  expect(endedAfter(0)).toEqual(['ann removed'])
})

it("ends the connections of a user who leaves the listener's list", () => {
  const { setListed, connect, endedAfter } = setUp()
  for (const name of ['pat', 'pia']) connect(name, { proof: 'listed' })
  setListed('user_pia="c"')
  expect(endedAfter(0)).toEqual(['pat removed'])
})

it("ends a connection at the earlier of the session's and the token's end", () => {
  const { time, connect, endedAfter } = setUp()
  const expiresAtMs = time.nowMs() + 200
  connect('short', { proof: 'other', sessionMs: 100, expiresAtMs })
  connect('long', { proof: 'other', sessionMs: 300, expiresAtMs })
  connect('endless', { proof: 'other', sessionMs: 0 })
  const ends = [99, 1, 100, 1e9].map(endedAfter)
  expect(ends).toEqual([[], ['short expired'], ['long expired'], []])
})

it('ends a fleet in steps, and keeps nothing of a connection that has closed', () => {
  const { time, admissions, setUser, connect, endedAfter } = setUp()
  setUser('fleet', 'pw')
  const fleet = Array.from({ length: 600 }, () => connect('fleet', { sessionMs: 5000 }))
  setUser('fleet', null)
  for (const connection of fleet.slice(-10)) admissions.forget(connection)
  const [first, rest] = [endedAfter(0).length, endedAfter(1000).length]
  expect([first, first + rest, time.pending]).toEqual([250, 590, 0])
})

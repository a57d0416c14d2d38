// Which listeners take the PROXY protocol, and from whom.

import { withinNetworks } from '@samsa/base/networks'
import { expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../support/broker-config.ts'

const key = 'samsa.proxy.protocol.trusted.addresses'
const text = `node.id=1
process.roles=broker,controller
listeners=A://127.0.0.1:9092,B://127.0.0.1:9093,C://127.0.0.1:9094
listener.security.protocol.map=A:PLAINTEXT,B:PLAINTEXT,C:PLAINTEXT
samsa.proxy.protocol.listeners=a,B
${key}=10.0.4.0/23, 192.0.2.7, FD00:4::/32`
const load = (...overrides: string[]) => loadBrokerConfig({ text, overrides })

it('trusts the addresses and networks of all listeners, or those of its own', () => {
  const { config, warnings } = load(`listener.name.b.${key}=::1`)
  const inside = ['10.0.4.0', '10.0.5.255', '192.0.2.7', 'fd00:4:ffff::1']
  const outside = ['10.0.3.255', '10.0.6.0', '192.0.2.8', 'fd00:5::', '127.0.0.1', '::1', '']
  const trusted = [...config.proxyListeners].map(([listener, networks]) => [
    listener,
    [...inside, ...outside].filter(withinNetworks(networks)),
  ])
  expect(Object.fromEntries(trusted)).toEqual({ A: inside, B: ['::1'] })
  expect(warnings).toEqual([])
})

it.each([
  [`${key}=`, 'nobody could connect'],
  [`${key}=balancer.example.com`, 'write an IP address'],
  [`${key}=10.0.0.0/33`, 'write an IP address'],
  [`${key}=10.0.0.0/`, 'write an IP address'],
  [`listener.name.b.${key}=::/129`, `listener.name.b.${key} has ::/129`],
  ['samsa.proxy.protocol.listeners=SAMSA_HTTP', 'only listeners for clients'],
  ['samsa.proxy.protocol.listeners=SAMSA_GRPC', 'only listeners for clients'],
])('%s is refused', (override, message) => {
  expect(() => load(override)).toThrow(message)
})

it.each([
  ['samsa.proxy.protocol.listeners=A,D', 'D, which is missing in listeners'],
  ['samsa.proxy.protocol.listeners=', 'has no effect on A'],
  [`listener.name.c.${key}=10.0.0.1`, 'has no effect on C'],
  [`${key}=0.0.0.0/0`, 'can claim any address'],
])('%s gets a warning', (override, message) => {
  expect(load(override).warnings.join()).toContain(message)
})

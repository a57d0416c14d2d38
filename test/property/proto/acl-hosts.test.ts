// The hosts of ACLs, beside arithmetic on the bits of addresses.

import { SocketAddress } from 'node:net'
import { aclHostProblem, hostMatcher, includesHost } from '@samsa/proto/acl-hosts'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

function textOf(bits: number, value: bigint): string {
  const hex = value.toString(16).padStart(bits / 4, '0')
  return bits === 32 ? Buffer.from(hex, 'hex').join('.') : hex.replaceAll(/.{4}\B/g, '$&:')
}

it.each([32, 128])('a subnet has the addresses of %i bits that share its prefix', async (bits) => {
  const bit = fc.integer({ min: 0, max: bits })
  // With the highest bit set, no address is an IPv4 address in IPv6's notation.
  const values = fc.bigInt(1n << BigInt(bits - 1), (1n << BigInt(bits)) - 1n)
  await fc.assert(
    fc.property(values, bit, bit, bit, (value, prefix, flipped, innerPrefix) => {
      const other = flipped === bits ? value : value ^ (1n << BigInt(bits - 1 - flipped))
      const family = bits === 32 ? 'ipv4' : 'ipv6'
      const { address } = new SocketAddress({ address: textOf(bits, other), family })
      const subnet = `${textOf(bits, value)}/${prefix}`
      expect(aclHostProblem(subnet)).toBeNull()
      expect(hostMatcher(subnet)(address)).toBe(flipped >= prefix)
      expect(hostMatcher(textOf(bits, value))(address)).toBe(flipped === bits)
      expect(includesHost(subnet, `${address}/${innerPrefix}`)).toBe(
        flipped >= prefix && innerPrefix >= prefix,
      )
    }),
  )
})

it.each([
  ['::/0', '10.0.0.1', false],
  ['0.0.0.0/0', '::1', false],
  ['0.0.0.0/0', '', false],
  ['::ffff:10.0.0.1', '10.0.0.1', true],
  ['::ffff:a00:0/104', '10.2.0.1', true],
  ['::ffff:a00:0/104', '11.0.0.1', false],
  ['010.000.0.0/08', '10.0.0.1', true],
  ['FE80::/10', 'fe80::1%lo', true],
  ['fe80::1', 'fe80::1%lo', true],
  ['fe80::1%lo', 'fe80::1%lo', true],
  ['fe80::1%eth0', 'fe80::1%lo', false],
  ['10.0.0.1', '10.0.0.10', false],
  ['10.0.0.0/99', '10.0.0.0', false],
])('whether %s has the client %s is %s', (host, address, expected) => {
  expect(hostMatcher(host)(address)).toBe(expected)
})

it.each(['localhost', '10.0.0.*', '10.0.0', '10.0.0.0/', '10.0.0.0/33', '::/129', '/8', '[::1]'])(
  'refuses the host %s',
  (host) => expect(aclHostProblem(host)).toContain('a subnet such as'),
)

it('reads any stored host without an error', async () => {
  const hosts = fc.string({ unit: fc.constantFrom('::', ':', '.', '/', '%', '0', '1', 'ffff') })
  await fc.assert(fc.property(hosts, (host) => typeof hostMatcher(host)('::1') === 'boolean'))
})

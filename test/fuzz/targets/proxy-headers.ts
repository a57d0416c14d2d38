// Headers of the PROXY protocol.

import { isIP } from 'node:net'
import { isDeepStrictEqual } from 'node:util'
import { proxyHeaderBytesMax } from '@samsa/broker/network/limits'
import { ProxyHeaderError, readProxyHeader } from '@samsa/broker/network/proxy-header'
import { binaryHeader, binaryHeaderOf, textHeader } from '../../support/balancer/headers.ts'
import { mutate } from '../engine/mutate.ts'
import { BrokenPromiseError, mayRefuse, type Target } from '../engine/target.ts'

const samples = [
  textHeader('203.0.113.7'),
  textHeader('::ffff:203.0.113.7'),
  Buffer.from('PROXY UNKNOWN\r\n'),
  binaryHeaderOf('203.0.113.7'),
  binaryHeader(0x21, 0x21, '20010db8'.repeat(9)),
  binaryHeader(0x20, 0),
]

export const proxyHeaders: Target = {
  name: 'proxy-headers',
  shortRuns: 500,
  async open() {
    return {
      make: (random) => mutate(random, random.pick(samples), samples),
      run: (input) => mayRefuse([ProxyHeaderError], () => check(input)),
      close: () => Promise.resolve(),
    }
  },
}

function check(input: Buffer): void {
  const header = readProxyHeader(input)
  if (header === null) {
    if (input.length < proxyHeaderBytesMax) return
    throw new BrokenPromiseError('it waits for more than a header may have')
  }
  const { bytes, origin } = header
  if (origin !== null && !(isIP(origin.host) && origin.port <= 65_535)) {
    throw new BrokenPromiseError(`${origin.host} ${origin.port} is no address`)
  }
  const readFirst = (count: number) => {
    try {
      return readProxyHeader(input.subarray(0, count))
    } catch (error) {
      return error
    }
  }
  const counts = [bytes >> 1, bytes - 1, bytes]
  if (!isDeepStrictEqual(counts.map(readFirst), [null, null, header])) {
    throw new BrokenPromiseError('the header depends on how the bytes are split')
  }
}

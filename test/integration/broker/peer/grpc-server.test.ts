// The port for other nodes keeps up with connections while the event loop is busy.

import { once } from 'node:events'
import { connect as connectHttp2 } from 'node:http2'
import { connect } from 'node:net'
import { setImmediate as nextIteration } from 'node:timers/promises'
import { GrpcServer } from '@samsa/broker/peer/grpc-server'
import { native } from '@samsa/proto/record/native'
import { expect, it, onTestFinished } from 'vitest'

const host = '127.0.0.1'

it.runIf(native.acceptWaiting)('answers a node behind many probes in few iterations', async () => {
  const server = new GrpcServer()
  const port = await server.start({ host, port: 0 })
  onTestFinished(() => server.close(0))
  const probes = 100
  for (let count = 0; count < probes; count++) {
    const probe = connect(port, host, () => probe.destroy())
  }
  const node = connectHttp2(`http://${host}:${port}`)
  onTestFinished(() => node.destroy())
  // The server has read the settings and acknowledged them.
  const answered = once(node, 'localSettings').then(() => true)
  let iterations = 0
  while (!(await Promise.race([answered, nextIteration(false)]))) iterations++
  expect(iterations).toBeLessThan(probes)
})

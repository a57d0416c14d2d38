// A node behind a load balancer that sends its header together with the client's first bytes, as
// those of some clouds do.

import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { type Route, testBehindBalancer } from '../../../support/balancer/behind-balancer.ts'
import { binaryHeaderOf, textHeader } from '../../../support/balancer/headers.ts'

async function forward({ port, nodePort, version, client }: Route) {
  const header = version === 1 ? textHeader(client) : binaryHeaderOf(client)
  const server = createServer((front) => {
    const back = connect({ host: '127.0.0.1', port: nodePort })
    front.on('error', () => back.destroy())
    back.on('error', () => front.destroy())
    front.once('data', (first: Buffer) => {
      back.write(Buffer.concat([header, first]))
      front.pipe(back).pipe(front)
    })
  })
  await once(server.listen(port, '127.0.0.1'), 'listening')
  return server
}

testBehindBalancer(async (routes) => {
  const servers = await Promise.all(routes.map(forward))
  return () => servers.map((server) => server.close())
})

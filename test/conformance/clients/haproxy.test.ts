// A node behind HAProxy, which checks its health and sends both versions of the PROXY protocol.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Route, testBehindBalancer } from '../../support/balancer/behind-balancer.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { exitOf, start } from '../../support/conformance/processes.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { waitFor } from '../../support/conformance/wait.ts'

function section({ listener, port, nodePort, version, client }: Route): string {
  const header = version === 1 ? 'send-proxy' : 'send-proxy-v2 proxy-v2-options crc32c'
  const tls = listener.endsWith('_TLS') ? 'check-ssl verify none' : ''
  return `listen ${listener}
  bind 127.0.0.1:${port}
  tcp-request connection set-src ${client.includes(':') ? 'ipv6' : 'ipv4'}(${client})
  server node 127.0.0.1:${nodePort} ${header} check check-send-proxy ${tls}
`
}

conformanceSuite('HAProxy', ['haproxy'], () => {
  testBehindBalancer(async (routes) => {
    const dir = mkdtempSync(join(tmpdir(), 'samsa-haproxy-'))
    const file = join(dir, 'haproxy.cfg')
    const stats = `127.0.0.1:${await freePort()}`
    const general = `global
  maxconn 100
defaults
  timeout connect 60s
  timeout client 60s
  timeout server 60s
listen stats
  mode http
  bind ${stats}
  stats uri /
`
    writeFileSync(file, general + routes.map(section).join(''))
    const haproxy = start('haproxy', ['-db', '-f', file])
    haproxy.stderr?.pipe(process.stderr)
    const exited = exitOf(haproxy)
    const healthyCount = async () => {
      const table = await fetch(`http://${stats}/;csv`).then((response) => response.text(), String)
      return table.match(/,L[46]OK,/g)?.length
    }
    await waitFor(async () => (await healthyCount()) === routes.length, {
      what: "HAProxy's health checks to pass",
      timeoutMs: 60_000,
    })
    return async () => {
      haproxy.kill()
      await exited
      rmSync(dir, { recursive: true })
    }
  })
})

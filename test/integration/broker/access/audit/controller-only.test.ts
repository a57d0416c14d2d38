// A node without a broker has an audit log, too.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { startNode } from '@samsa/broker/wiring/node'
import { expect, it, onTestFinished } from 'vitest'
import { loadBrokerConfig } from '../../../../support/broker-config.ts'
import { freePort } from '../../../../support/conformance/ports.ts'
import { Authority, NodeFiles } from '../../../../support/tls/node-certificates.ts'

it('audits refused certificates on each port of a controller', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'samsa-controller-audit-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  const [ours, others] = [await Authority.make('nodes'), await Authority.make('others')]
  const files = new NodeFiles(join(dir, 'keys'))
  files.show(await ours.sign('samsa-node-1', ['samsa-node-1', '127.0.0.1']))
  files.trust(ours)
  const address = `127.0.0.1:${await freePort()}`
  const settings = {
    'node.id': 1,
    'process.roles': 'controller',
    listeners: `CONTROLLER://${address}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': `1@${address}`,
    'log.dirs': join(dir, 'data'),
    'listener.security.protocol.map': 'CONTROLLER:SSL,SAMSA_HTTP:SSL',
    'samsa.http.listener': '127.0.0.1:0',
    'listener.name.samsa_http.ssl.client.auth': 'required',
    ...files.configsOf('CONTROLLER'),
    ...files.configsOf('SAMSA_HTTP'),
  }
  const text = Object.entries(settings).map(([name, value]) => `${name}=${value}`)
  const lines: object[] = []
  const logger = { debug() {}, info() {}, warn() {}, error() {} }
  const node = await startNode({
    config: loadBrokerConfig({ text: text.join('\n') }).config,
    logger,
    auditLogger: { ...logger, info: (line) => void lines.push(line) },
  })
  onTestFinished(() => node.close())

  const { key, certificate: cert } = await others.sign('samsa-node-2')
  const ports = { CONTROLLER: node.controllerPort, SAMSA_HTTP: node.httpPort }
  for (const [listener, port] of Object.entries(ports)) {
    const [host, ca] = ['127.0.0.1', ours.certificate]
    const socket = connect({ host, port: port ?? 0, ca, key, cert }).on('error', () => {})
    onTestFinished(() => void socket.destroy())
    const reason = expect.stringContaining('untrusted certificate')
    const line = { event: 'failed-log-in', principal: '', host, listener, mechanism: 'SSL', reason }
    await expect.poll(() => lines, { timeout: 15_000 }).toContainEqual({ ...line, count: 1 })
  }
}, 60_000)

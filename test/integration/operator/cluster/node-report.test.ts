// What real controllers without a quorum report to the operator.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startNode } from '@samsa/broker/wiring/node'
import { emptyMetadataLog } from '@samsa/proto/readiness'
import { expect, it, onTestFinished } from 'vitest'
import { nodeReport } from '../../../../operator/cluster/node-report.ts'
import { loadBrokerConfig } from '../../../support/broker-config.ts'
import { freePort } from '../../../support/conformance/ports.ts'

const logger = { debug() {}, info() {}, warn() {}, error() {} }
const patiently = { timeout: 60_000 }

it('only a controller with an empty disk says that its log is empty', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'samsa-report-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  const base = await freePort([1, 2, 3])
  const at = (id: number) => `127.0.0.1:${base + id}`
  const voters = `controller.quorum.voters=0@${at(0)},1@${at(1)}`
  const launch = (id: number, quorum = voters) => {
    const text = [
      'process.roles=controller',
      `node.id=${id}`,
      `listeners=CONTROLLER://${at(id)}`,
      'controller.listener.names=CONTROLLER',
      'controller.quorum.auto.join.enable=true',
      quorum,
      `samsa.http.listener=${at(id + 2)}`,
      `log.dirs=${join(dir, String(id))}`,
    ].join('\n')
    const abort = new AbortController()
    const { config } = loadBrokerConfig({ text })
    const started = startNode({ config, logger, signal: abort.signal }).catch(() => null)
    const stop = async () => {
      abort.abort()
      await (await started)?.close()
    }
    onTestFinished(stop)
    return stop
  }
  const report = (id: number) => () =>
    nodeReport({ host: '127.0.0.1', port: base + id + 2 }, AbortSignal.timeout(5_000))

  expect(await report(0)()).toBeNull()
  const stops = [launch(0), launch(1)]
  for (const id of [0, 1]) await expect.poll(report(id), patiently).toBe('ok')
  for (const stop of stops) await stop()

  const stopIntact = launch(0)
  await expect.poll(report(0), patiently).not.toBeNull()
  expect(await report(0)()).not.toBe(emptyMetadataLog)
  await stopIntact()

  for (const id of ['0', '1']) rmSync(join(dir, id), { recursive: true })
  launch(0, `controller.quorum.bootstrap.servers=${at(0)},${at(1)}`)
  launch(1)
  for (const id of [0, 1]) await expect.poll(report(id), patiently).toBe(emptyMetadataLog)
}, 200_000)

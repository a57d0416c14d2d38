// Broker-only and controller-only nodes, and aborted start-ups, in one process over loopback.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type RunningNode, startNode } from '@samsa/broker/wiring/node'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../support/broker-config.ts'
import { freePort } from '../../../support/conformance/ports.ts'
import { waitFor } from '../../../support/conformance/wait.ts'

const silent = { debug() {}, info() {}, warn() {}, error() {} }
/** The first node loads the broker's modules, which vitest must transform. */
const timeoutMs = 120_000

let dir = ''
let controllerPort = 0
let httpPort = 0
const nodes: RunningNode[] = []

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'samsa-roles-'))
  controllerPort = await freePort([1])
  httpPort = controllerPort + 1
})

afterEach(async () => {
  for (const node of nodes.splice(0)) await node.close()
  rmSync(dir, { recursive: true, force: true })
})

function controllerConfig() {
  const text = [
    'process.roles=controller',
    'node.id=100',
    `listeners=CONTROLLER://127.0.0.1:${controllerPort}`,
    'controller.listener.names=CONTROLLER',
    `controller.quorum.voters=100@127.0.0.1:${controllerPort}`,
    'samsa.http.listener=127.0.0.1:0',
    `log.dirs=${join(dir, 'controller')}`,
  ]
  return loadBrokerConfig({ text: text.join('\n') }).config
}

function brokerConfig() {
  const text = [
    'process.roles=broker',
    'node.id=1',
    'listeners=PLAINTEXT://127.0.0.1:0',
    `controller.quorum.bootstrap.servers=127.0.0.1:${controllerPort}`,
    'samsa.grpc.listener=127.0.0.1:0',
    `samsa.http.listener=127.0.0.1:${httpPort}`,
    `log.dirs=${join(dir, 'broker')}`,
  ]
  return loadBrokerConfig({ text: text.join('\n') }).config
}

async function ready(port: number): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${port}/readyz`)
  return (await response.text()).trim()
}

async function whyNotReady(): Promise<string | undefined> {
  try {
    return await ready(httpPort)
  } catch {
    return undefined // Its port is not open yet.
  }
}

describe('a node', () => {
  it('with only the broker role waits for its controller and says so in /readyz', async () => {
    const starting = startNode({ config: brokerConfig(), logger: silent })
    const reason = await waitFor(whyNotReady, { what: 'a reason', timeoutMs })
    expect(reason).toBe('no controller can be reached')
    const controller = await startNode({ config: controllerConfig(), logger: silent })
    nodes.push(controller)
    const broker = await starting
    nodes.push(broker)
    expect(broker.clusterId).toBe(controller.clusterId)
    expect(broker.controllerPort).toBeNull()
    expect(controller.ports.size).toBe(0)
    expect(await ready(httpPort)).toBe('ok')
    expect(await ready(controller.httpPort ?? 0)).toBe('ok')
    const metrics = await fetch(`http://127.0.0.1:${controller.httpPort}/metrics`)
    expect(await metrics.text()).toMatch(/^process_resident_memory_bytes \d+/m)
  })

  it('can be aborted while it waits for a controller, and releases its directories', async () => {
    const giveUp = new AbortController()
    const starting = startNode({ config: brokerConfig(), logger: silent, signal: giveUp.signal })
    await waitFor(whyNotReady, { what: 'a reason', timeoutMs })
    giveUp.abort(new Error('no longer wanted'))
    await expect(starting).rejects.toThrow('no longer wanted')
    nodes.push(await startNode({ config: controllerConfig(), logger: silent }))
    nodes.push(await startNode({ config: brokerConfig(), logger: silent }))
    expect(await ready(httpPort)).toBe('ok')
  })

  it('refuses the log directory of a running controller', async () => {
    nodes.push(await startNode({ config: controllerConfig(), logger: silent }))
    const second = startNode({ config: controllerConfig(), logger: silent })
    await expect(second).rejects.toThrow('in use by another process')
  })

  it('reports which address is already in use', async () => {
    nodes.push(await startNode({ config: controllerConfig(), logger: silent }))
    const text = [
      'process.roles=broker,controller',
      'node.id=2',
      `listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:${controllerPort}`,
      'controller.listener.names=CONTROLLER',
      `log.dirs=${join(dir, 'other')}`,
    ]
    const { config } = loadBrokerConfig({ text: text.join('\n') })
    await expect(startNode({ config, logger: silent })).rejects.toMatchObject({
      code: 'EADDRINUSE',
      address: '127.0.0.1',
      port: controllerPort,
    })
  })
})

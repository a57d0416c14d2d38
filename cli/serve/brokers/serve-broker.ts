// The process of one of a node's several brokers: `samsa __broker ID`, which a supervisor starts.

import { resolveBrokerConfig } from '@samsa/broker/config/broker-config'
import { fileLayer } from '@samsa/broker/config/layers'
import { catalog } from '@samsa/broker/features/table'
import type { RunningNode } from '@samsa/broker/wiring/node'
import type { Io } from '../../command/io.ts'
import { openLogger } from '../logger.ts'
import { againIfReplaced, runNode, startHere } from '../run-node.ts'
import { Channel, type SupervisorCalls } from './channel.ts'

export async function serveBroker(brokerId: number, own: Io): Promise<void> {
  const stop = new AbortController()
  const io = { ...own, signal: AbortSignal.any([own.signal, stop.signal]) }
  let running: RunningNode | undefined
  const supervisor = new Channel<SupervisorCalls>(process, {
    report: async (withMetrics) =>
      (await running?.report(withMetrics)) ?? { brokerId, notReady: 'starting', metrics: '' },
    stop: () => stop.abort(),
  })
  const { clusterId, restarts, ...layers } = await supervisor.call('assignment')
  const config = resolveBrokerConfig({ ...fileLayer(catalog, layers.file), ...layers })
  const base = { node: config.parentNodeId ?? brokerId, broker: brokerId }
  const log = openLogger(config.logLevel, base)
  const others = (withMetrics: boolean) => supervisor.call('others', withMetrics)
  const options = { config, clusterId, supervised: { restarts, others } }
  const onReady = async (node: RunningNode) => {
    running = node
    const { failed: _failed, close: _close, report: _report, ...facts } = node
    await supervisor.call('started', facts)
  }
  await againIfReplaced(() =>
    runNode({ log, start: () => startHere(options, log.logger, io), onReady }, io),
  )
}

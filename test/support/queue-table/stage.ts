// Three nodes with a client of each protocol that has queues, and a witness of what they sync.

import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { connect } from '@samsa/client/client'
import amqp from 'amqplib'
import { vi } from 'vitest'
import { KafkaAdmin } from '../../../operator/cluster/kafka-admin.ts'
import { samsaOutput } from '../cli/run-cli.ts'
import { kafkaJs } from '../conformance/kafkajs-client.ts'
import { freePort } from '../conformance/ports.ts'
import { managementAt } from '../management.ts'
import { amqpUrl } from '../messaging-nodes.ts'
import { startThreeNodes } from '../replica/three-nodes.ts'
import { restAt } from '../rest.ts'
import { StompClient } from '../stomp-client.ts'

export type Stage = Awaited<ReturnType<typeof startStage>>

export async function startStage() {
  const names = ['AMQP', 'STOMP', 'MANAGEMENT', 'REST']
  const grpcPorts = [await freePort(), await freePort(), await freePort()]
  const nodes = await startThreeNodes(
    [
      `samsa.listener.protocol.map=${names.map((name) => `${name}:${name.toLowerCase()}`).join()}`,
      'samsa.guest.enable=true',
      'share.coordinator.state.topic.num.partitions=3',
      'transaction.state.log.num.partitions=1',
      'group.share.assignment.interval.ms=0',
      'log.retention.check.interval.ms=500',
      'log.initial.task.delay.ms=0',
    ],
    (id) => [`samsa.grpc.listener=127.0.0.1:${grpcPorts[id - 1]}`],
    names.map((name) => `${name}://127.0.0.1:0`),
  )
  const bootstrap = `127.0.0.1:${nodes.port(1)}`
  const rabbit = await amqp.connect(amqpUrl(nodes.portOf(2, 'AMQP')))
  const client = await connect({ bootstrap: `127.0.0.1:${grpcPorts[0]}`, onWarning() {} })
  const operator = new KafkaAdmin({ bootstrap, timeoutMs: 30_000 })
  return {
    port: nodes.port(1),
    client,
    operator,
    kafka: kafkaJs(bootstrap),
    samsa: (...args: string[]) => samsaOutput(bootstrap, args),
    rest: restAt(() => `http://127.0.0.1:${nodes.portOf(3, 'REST')}`),
    management: managementAt(() => nodes.portOf(1, 'MANAGEMENT')),
    async withChannel<T>(use: (channel: amqp.ConfirmChannel) => Promise<T>): Promise<T> {
      const channel = await rabbit.createConfirmChannel()
      const result = await use(channel.on('error', () => {}))
      await channel.close()
      return result
    },
    async withStomp<T>(use: (stomp: StompClient) => Promise<T>): Promise<T> {
      const stomp = StompClient.to(nodes.portOf(3, 'STOMP'))
      await stomp.logIn({ login: 'guest', passcode: 'guest' })
      const result = await use(stomp)
      await stomp.call('DISCONNECT').finally(() => stomp.close())
      return result
    },
    async close() {
      operator.close()
      await Promise.all([rabbit.close(), client.close()])
      await nodes.close()
    },
  }
}

/** The segments whose sync has begun and ended during `act`, with their content at its beginning. */
export async function syncedDuring(act: () => Promise<unknown>) {
  const synced: { path: string; text: string }[] = []
  const { fdatasync } = fs
  const spy = vi.spyOn(fs, 'fdatasync').mockImplementation((descriptor, done) => {
    const path = fs.readlinkSync(`/proc/self/fd/${descriptor}`)
    const text = path.endsWith('.log') ? fs.readFileSync(path, 'latin1') : null
    fdatasync(descriptor, (error) => {
      if (text !== null) synced.push({ path, text })
      done(error)
    })
  })
  syncBuiltinESMExports()
  try {
    await act()
    return [...synced]
  } finally {
    spy.mockRestore()
    syncBuiltinESMExports()
  }
}

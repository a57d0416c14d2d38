// The demo's MQTT 3.1.1 clients: thermometers that publish readings and a retained status, with a
// will that changes the status, and listen for commands. A rule stores all that in a demo topic.

import { connect } from 'node:net'
import { setInterval } from '@samsa/base/timers'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { changeRules, listRules } from '@samsa/kafka-client/mqtt'
import type { Address } from '@samsa/proto/address'
import { variableBytes, writeVariable } from '@samsa/proto/mqtt/fields'
import { packetTypes } from '@samsa/proto/mqtt/packets'
import { mqttPrefix, topics } from './names.ts'
import { NameInUseError } from './resources.ts'

const rooms = ['warehouse', 'office', 'cold-store']
const intervalMs = 3_000
const rule = { filter: `${mqttPrefix}#`, topic: topics.telemetry.name, levels: [] }
/** A clean session, with a retained will. */
const connectFlags = 0b0010_0110

export async function runDevices(cluster: Cluster, address: Address): Promise<void> {
  await addRule(cluster)
  const failed = new AbortController()
  const signal = AbortSignal.any([cluster.signal, failed.signal])
  try {
    await Promise.all(rooms.map((room) => runDevice(room, address, signal)))
  } finally {
    failed.abort()
  }
}

/** The first rule, so that no wider rule takes the readings into a user's topic. */
async function addRule(cluster: Cluster): Promise<void> {
  const rules = await listRules(cluster)
  const taken = rules.find(
    ({ filter, topic }) => filter.startsWith(mqttPrefix) && topic !== rule.topic,
  )
  if (taken !== undefined) throw new NameInUseError(`the MQTT rule for ${taken.filter}`)
  if (rules[0]?.filter === rule.filter) return
  await changeRules(cluster, (before) => [
    rule,
    ...before.filter(({ filter }) => filter !== rule.filter),
  ])
}

/** Rejects when the connection ends. */
async function runDevice(room: string, address: Address, signal: AbortSignal): Promise<void> {
  const name = (level: string) => text(`${mqttPrefix}${room}/${level}`)
  const socket = connect({ ...address, signal })
  const send = (type: number, flags: number, ...fields: Buffer[]) => {
    if (!socket.writableNeedDrain) socket.write(packet((type << 4) | flags, Buffer.concat(fields)))
  }
  let celsius = room === 'cold-store' ? 4 : 20
  const usualCelsius = celsius
  const measure = () => {
    celsius += (usualCelsius - celsius) / 10 + Math.random() - 0.5
    const reading = JSON.stringify({ room, celsius: Number(celsius.toFixed(1)) })
    send(packetTypes.publish, 0, name('temperature'), Buffer.from(reading))
  }
  // Version 4 of the protocol, and no keep-alive.
  const header = [text('MQTT'), Buffer.of(4, connectFlags, 0, 0)]
  send(packetTypes.connect, 0, ...header, text(`demo.${room}`), name('status'), text('offline'))
  let timer: NodeJS.Timeout | undefined
  try {
    for await (const chunk of socket) {
      // Only the first packet matters: CONNACK. The broker closes the connection after a refusal.
      if (timer !== undefined || chunk[3] !== 0) continue
      send(packetTypes.subscribe, 2, Buffer.of(0, 1), name('commands/#'), Buffer.of(0))
      send(packetTypes.publish, 1, name('status'), Buffer.from('online'))
      measure()
      timer = setInterval(measure, intervalMs)
    }
    throw new Error('the broker has closed an MQTT connection')
  } finally {
    clearInterval(timer)
  }
}

function text(value: string): Buffer {
  const bytes = Buffer.from(value)
  return Buffer.concat([Buffer.of(bytes.length >> 8, bytes.length), bytes])
}

function packet(firstByte: number, body: Buffer): Buffer {
  const header = Buffer.alloc(1 + variableBytes(body.length), firstByte)
  writeVariable(header, body.length, 1)
  return Buffer.concat([header, body])
}

// Real nodes with fixed ports, for tests in which controllers lose their disks.

import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect } from 'vitest'
import { freePort } from '../conformance/ports.ts'
import { propertiesText } from '../conformance/server.ts'
import { pageCommand } from '../docs/page-command.ts'
import { runSamsa, samsaOutput } from './run-cli.ts'
import { SamsaProcess } from './samsa-process.ts'

let root: string
let base: number
export const running = new Map<number, SamsaProcess>()
export const patience = { timeout: 90_000, interval: 300 }
export const timeoutMs = 400_000

export function useRecoveryNodes(): void {
  beforeEach(async () => {
    root = mkdtempSync(join(tmpdir(), 'samsa-recover-'))
    base = await freePort(Array.from({ length: 15 }, (_, index) => index + 1))
  })
  afterEach(async ({ task }) => {
    for (const [id, node] of running)
      if (task.result?.state === 'fail') console.log(id, node.stderr)
    await stop('SIGKILL', ...running.keys())
    rmSync(root, { recursive: true, force: true })
  })
}

const at = (offset: number) => (id: number) => `127.0.0.1:${base + offset + id}`
export const [client, controller, grpc] = [at(0), at(5), at(10)]
export const pathOf = (name: string) => join(root, name)
export const data = (id: number) => join(root, `data-${id}`)
export const file = (id: number) => join(root, `${id}.properties`)
export const samsa = (id: number, line: string, input = '') =>
  samsaOutput(client(id), line.split(' '), { input })
export const recover = (...more: string[]) =>
  runSamsa(['quorum', 'recover', '--config', file(1), ...more])
export const numbers = (from: number, to: number) =>
  Array.from({ length: to - from }, (_, i) => from + i)
export const write = (id: number, values: number[]) =>
  samsa(id, 'produce -t orders', `${values.join('\n')}\n`)

export async function read(id: number): Promise<number[]> {
  const text = await samsa(id, 'consume -t orders --from-beginning --until-end --quiet')
  return text
    .trim()
    .split('\n')
    .map(Number)
    .sort((a, b) => a - b)
}

export function configure(
  controllers: number[],
  brokers: number[],
  more: (id: number) => Record<string, string> = () => ({}),
): void {
  for (const id of new Set([...controllers, ...brokers])) {
    const roles = [
      ...(brokers.includes(id) ? [['broker', `PLAINTEXT://${client(id)}`]] : []),
      ...(controllers.includes(id) ? [['controller', `CONTROLLER://${controller(id)}`]] : []),
    ]
    const settings = {
      'node.id': String(id),
      'process.roles': roles.map(([role]) => role).join(),
      listeners: roles.map(([, listener]) => listener).join(),
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': controllers.map((one) => `${one}@${controller(one)}`).join(),
      'samsa.grpc.listener': grpc(id),
      'log.dirs': data(id),
      'default.replication.factor': String(brokers.length),
      'min.insync.replicas': String(Math.min(2, brokers.length)),
      'offsets.topic.num.partitions': '1',
      'group.initial.rebalance.delay.ms': '0',
      ...more(id),
    }
    writeFileSync(file(id), propertiesText(settings))
  }
}

export function launch(...ids: number[]): void {
  for (const id of ids) running.set(id, SamsaProcess.fromSource('node', '--config', file(id)))
}

export async function start(...ids: number[]): Promise<void> {
  launch(...ids)
  for (const node of running.values()) await node.ready()
}

export async function stop(signal: NodeJS.Signals, ...ids: number[]): Promise<void> {
  await Promise.all(ids.map(async (id) => running.get(id)?.stop(signal)))
  for (const id of ids) running.delete(id)
}

export async function loseDisks(...ids: number[]): Promise<void> {
  await stop('SIGKILL', ...ids)
  for (const id of ids) renameSync(data(id), `${data(id)}.lost`)
}

export const untilDone = (id: number, args: string[]) =>
  expect.poll(() => samsaOutput(client(id), args), patience).toBeDefined()
export const untilWell = (id: number) =>
  untilDone(id, pageCommand('operating/recovery.md', /cluster status/))

/** A broker's copy is up to a second behind, and may not even name the other brokers before. */
export function untilCopied(id: number): Promise<void> {
  const saved = () => readFileSync(join(data(id), 'metadata.copy'), 'latin1')
  return expect.poll(saved, patience).toContain('orders')
}

/** The founder may have added it. */
export async function untilVoter(broker: number, id: string): Promise<void> {
  const args = pageCommand('operating/recovery.md', /add/, { 2: id })
  const add = async () => {
    const { stdout, stderr } = await runSamsa([...args, '-b', client(broker)])
    return stdout + stderr
  }
  await expect.poll(add, patience).toMatch(/is a voter(,| already)/)
}

export async function fill(id: number): Promise<void> {
  await samsa(id, 'topic create orders --partitions 6 --config retention.ms=-1')
  await write(id, numbers(0, 300))
  await samsa(id, 'consume -t orders --group billing --from-beginning --max-messages 300')
  await untilWell(id)
}

export async function expectWhole(id: number): Promise<void> {
  await untilWell(id)
  await write(id, [300])
  expect(await read(id)).toEqual(numbers(0, 301))
  expect(await samsa(id, 'consume -t orders --group billing --max-messages 1')).toBe('300\n')
  expect(await samsa(id, 'config get --topic orders')).toMatch(/retention.ms +-1/)
}

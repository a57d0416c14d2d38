// Shell completion of a partly typed command line.

import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { Cluster } from '@samsa/kafka-client/cluster'
import { expect, it, onTestFinished, vi } from 'vitest'
import { runSamsa } from '../../../support/cli/run-cli.ts'
import { fakeTopic } from '../../../support/fake-cluster.ts'

async function offered(...words: string[]): Promise<string[]> {
  const { stdout, code } = await runSamsa(['__complete', '--', ...words])
  expect(code).toBe(0)
  return stdout.split('\n').slice(0, -1)
}
const words = async (...typed: string[]) =>
  (await offered(...typed)).map((line) => line.split('\t')[0] ?? '')

it.each([
  [['prod'], ['produce']],
  [
    ['topic', 'de'],
    ['describe', 'delete'],
  ],
  [['topic', 'list', '--inter'], ['--internal']],
  [
    ['produce', '--compression', ''],
    ['none', 'gzip', 'snappy', 'lz4', 'zstd'],
  ],
  [
    ['completion', ''],
    ['bash', 'zsh', 'fish'],
  ],
  [['produce', '--command-config', ''], [':files']],
  [['produce', 'orders', ''], [':files']],
  [['produce', '-t', 'orders', ''], [':files']],
  [['topic', 'ls', '--inter'], ['--internal']],
  [['nonsense', 'x', ''], []],
])('completes %j', async (typed, expected) => {
  expect((await words(...typed)).toSorted()).toEqual(expected.toSorted())
})

it('gives a description with each completion', async () => {
  expect(await offered('topic', 'trim')).toEqual(['trim\tDelete the oldest records of a topic.'])
})

it('offers Kafka topics for the target of an MQTT rule, but not for an MQTT topic', async () => {
  vi.spyOn(Cluster.prototype, 'refresh').mockResolvedValue([fakeTopic('orders')])
  expect(await words('mqtt', 'add-rule', 'a/#', '')).toEqual(['orders'])
  expect(await words('mqtt', 'publish', '')).toEqual([])
})

it('offers no topic name that a shell would run, or read as an option', async () => {
  const named = ['orders', 'Grüße_1.x', '$(reboot)', 'a;b', 'a b', '`a`', "a'b", ':files', '--to=x']
  const refresh = vi.spyOn(Cluster.prototype, 'refresh')
  refresh.mockResolvedValue(named.map((name) => fakeTopic(name)))
  expect(await words('topic', 'describe', '')).toEqual(['orders', 'Grüße_1.x'])
  expect(await words('produce', '-z', 'gzip', 'o')).toEqual(['orders'])
  refresh.mockRestore()
})

it('offers nothing and prints no error if the server hangs up without an answer', async () => {
  let connections = 0
  const server = createServer((socket) => {
    connections++
    socket.destroy()
  })
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const result = await runSamsa(['__complete', '--', 'topic', 'describe', '-b', address, ''])
  expect(result).toMatchObject({ code: 0, stdout: '', stderr: '' })
  expect(connections).toBeGreaterThan(0)
})

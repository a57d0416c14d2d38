// Real nodes lose a majority of the controllers' disks, or all, and get back by
// docs/operating/recovery.md.

import {
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { brokerCopyFile } from '@samsa/broker/recovery/copy-file'
import { expect, it } from 'vitest'
import {
  configure,
  controller,
  data,
  expectWhole,
  file,
  fill,
  grpc,
  launch,
  loseDisks,
  numbers,
  pathOf,
  patience,
  read,
  recover,
  running,
  samsa,
  start,
  stop,
  timeoutMs,
  untilCopied,
  untilDone,
  untilVoter,
  untilWell,
  useRecoveryNodes,
  write,
} from '../../support/cli/recovery-nodes.ts'
import { runSamsa, succeeded } from '../../support/cli/run-cli.ts'
import { pageCommand } from '../../support/docs/page-command.ts'

useRecoveryNodes()

it(
  'goes on from the one of three nodes that has kept its disk',
  async () => {
    configure([1, 2, 3], [1, 2, 3])
    await start(1, 2, 3)
    await fill(3)
    expect(succeeded(await recover('--execute')).stderr).toContain('nothing to recover')

    await loseDisks(1, 2)
    await expect
      .poll(() => recover('--execute'), patience)
      .toMatchObject({
        code: 1,
        stderr: expect.stringContaining(`--force (${controller(2)}`),
      })
    expect((await recover('--members', '1,2,3')).stderr).toContain('--force')
    expect((await recover('--members', '1,3')).stderr).toContain('--execute founds')
    launch(2)
    await expect.poll(async () => (await recover()).stderr, patience).toContain('--execute founds')
    const { stdout, stderr } = succeeded(await recover('--execute'))
    expect(stdout).toMatch(/^ +3 .* a controller's log$/m)
    expect(stderr).toContain('every partition has an in-sync replica left')
    expect(succeeded(await recover('--execute')).stderr).toContain('nothing to recover')

    await start(1)
    for (const id of ['2', '3']) await untilVoter(1, id)
    await expectWhole(1)
    expect(readdirSync(join(data(3), '__cluster_metadata-0')).join()).toContain('former-')

    await stop('SIGKILL', 1)
    await untilDone(2, 'topic create later --replication-factor 2 --if-not-exists'.split(' '))
    expect(await read(2)).toEqual(numbers(0, 301))
  },
  timeoutMs,
)

it(
  'waits for the broker of a survivor that has restarted, which alone knows the last change',
  async () => {
    configure([1, 2], [2])
    await start(1, 2)
    await untilWell(2)
    await samsa(2, 'topic create orders')
    await untilCopied(2)
    await stop('SIGKILL', 1, 2)
    await loseDisks(1)
    writeFileSync(file(2), readFileSync(file(2), 'utf8').replace(grpc(2), grpc(3)))
    launch(2)
    await expect.poll(async () => (await recover()).stdout, patience).toContain("controller's log")
    expect((await recover('--execute')).stderr).toContain(`--force (${grpc(2)})`)
    const plan = async (from: string) => (await recover('--from', from)).stderr
    for (const from of [data(2), grpc(3)])
      await expect.poll(() => plan(from), patience).toMatch(/, 1 topic.*--execute founds/s)
  },
  timeoutMs,
)

it(
  "goes on from the brokers' copies, and shuts out the voters that return",
  async () => {
    configure([1, 2, 3], [4, 5])
    await start(1, 2, 3, 4, 5)
    await fill(4)
    await untilCopied(5)
    await loseDisks(1, 2, 3)
    // One broker runs on, and the other has only its disk.
    await stop('SIGKILL', 5)
    launch(5)
    expect((await recover()).stderr).toContain('name a broker by --from')
    const values = { 'server.properties': file(1), 'broker-4:10092': grpc(5) }
    const plan = async () =>
      (await runSamsa(pageCommand('operating/recovery.md', /recover/, values))).stdout
    await expect.poll(plan, patience).toMatch(/^ +4 .* running broker.*\n +5 .* a copy of 20/m)
    succeeded(
      await runSamsa([...pageCommand('operating/recovery.md', /--execute/, values), '--force']),
    )
    await start(1)
    await expectWhole(4)

    // The former majority elects a leader, and is all that a starting broker can reach.
    await stop('SIGTERM', 5)
    await stop('SIGTERM', 1)
    for (const id of [2, 3]) renameSync(`${data(id)}.lost`, data(id))
    await start(2, 3)
    launch(5)
    await expect.poll(() => running.get(5)?.stderr, patience).toContain('cannot be fetched')
    expect(running.get(5)?.stdout).toBe('')
    await start(1)
    for (const id of ['2', '3']) await untilVoter(4, id)
    await untilWell(5)
    expect(await read(5)).toEqual(numbers(0, 301))
  },
  timeoutMs,
)

it(
  'gives a single node its metadata back, and keeps the logs that an old copy lacks',
  async () => {
    configure([1], [1])
    await start(1)
    await fill(1)
    await stop('SIGTERM', 1)
    expect((await recover('--execute')).stderr).toContain('a majority has its logs')
    const old = pathOf('old.copy')
    cpSync(join(data(1), 'metadata.copy'), old)
    rmSync(join(data(1), '__cluster_metadata-0'), { recursive: true })
    succeeded(await recover('--execute'))
    await start(1)
    await expectWhole(1)

    await samsa(1, 'produce -t later', 'kept\n')
    await stop('SIGTERM', 1)
    succeeded(await recover('--use', old, '--execute'))
    await start(1)
    await expect.poll(() => readdirSync(data(1)).join(), patience).toMatch(/copy\.\d+\.former/)
    await untilDone(1, 'log adopt later --execute'.split(' '))
    expect(await samsa(1, 'consume -t later --from-beginning --until-end')).toBe('kept\n')
    expect(await read(1)).toEqual(numbers(0, 301))
  },
  timeoutMs,
)

it(
  'makes one quorum of three forced recoveries, whether they start together or later',
  async () => {
    const all = [1, 2, 3]
    configure(all, all)
    await start(...all)
    await fill(1)
    await Promise.all(all.map(untilCopied))
    await stop('SIGKILL', ...all)
    for (const id of all) {
      rmSync(join(data(id), '__cluster_metadata-0'), { recursive: true })
      succeeded(await runSamsa(['quorum', 'recover', '--config', file(id), '--force', '--execute']))
    }
    // The second does not see the first, as behind a broken network.
    await start(1)
    const first = running.get(1)?.child
    first?.kill('SIGSTOP')
    await start(2)
    first?.kill('SIGCONT')
    const leaderOf = async (id: number) =>
      /^leader \d+/m.exec(await samsa(id, 'quorum status'))?.[0]
    await expect.poll(() => leaderOf(1), patience).toBe('leader 2')
    await start(3)
    await expect.poll(() => leaderOf(3), patience).toBe('leader 2')
    await expect.poll(() => read(3), patience).toEqual(numbers(0, 300))
  },
  timeoutMs,
)

it(
  'restores a cluster from copies of stopped nodes, and of one moment',
  async () => {
    const all = [1, 2, 3]
    const copy = (name: string) => {
      for (const id of all) cpSync(data(id), `${data(id)}.${name}`, { recursive: true })
    }
    configure(all, all)
    await start(...all)
    await fill(1)
    for (const node of running.values()) node.child.kill('SIGSTOP')
    copy('frozen')
    for (const node of running.values()) node.child.kill('SIGCONT')
    await stop('SIGTERM', ...all)
    copy('cold')
    for (const name of ['cold', 'frozen']) {
      for (const id of all) {
        rmSync(data(id), { recursive: true })
        renameSync(`${data(id)}.${name}`, data(id))
        expect(existsSync(join(data(id), '.kafka_cleanshutdown'))).toBe(name === 'cold')
      }
      await start(...all)
      await expectWhole(2)
      await stop('SIGKILL', ...all)
    }
  },
  timeoutMs,
)

it(
  "finds the copy of its node's further broker, and does not wait for that broker",
  async () => {
    configure([1], [1], () => ({ 'samsa.brokers': '2', 'samsa.brokers.port.step': '2' }))
    await start(1)
    await samsa(1, 'topic create orders --partitions 2')
    await write(1, numbers(0, 100))
    await stop('SIGTERM', 1)
    for (const name of ['__cluster_metadata-0', brokerCopyFile]) {
      rmSync(join(data(1), name), { recursive: true })
    }
    const { stdout } = succeeded(await recover('--execute'))
    expect(stdout).toContain(join(data(1), 'brokers', '1001'))
    await start(1)
    await untilWell(1)
    expect(await read(1)).toEqual(numbers(0, 100))
  },
  timeoutMs,
)

// Two controllers are recovered by force, and neither sees the other.

import { mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { decodeCopyFile, imageOfCopy } from '@samsa/controller/recovery/copy'
import { expect, it } from 'vitest'
import {
  configure,
  data,
  file,
  fill,
  grpc,
  launch,
  numbers,
  pathOf,
  patience,
  read,
  running,
  samsa,
  start,
  stop,
  timeoutMs,
  untilCopied,
  untilDone,
  useRecoveryNodes,
  write,
} from '../../support/cli/recovery-nodes.ts'
import { runSamsa, succeeded } from '../../support/cli/run-cli.ts'

useRecoveryNodes()

const metadataLog = (id: number) => join(data(id), '__cluster_metadata-0')
const force = (id: number, ...more: string[]) =>
  runSamsa(['quorum', 'recover', '--config', file(id), '--force', '--execute', ...more])
const lines = async (id: number, topic: string) =>
  (await samsa(id, `consume -t ${topic} --from-beginning --until-end --quiet`)).trim().split('\n')

async function loseQuorum(controllers: number[], brokers: number[]): Promise<void> {
  await Promise.all(brokers.map(untilCopied))
  await stop('SIGKILL', ...running.keys())
  for (const id of controllers) rmSync(metadataLog(id), { recursive: true })
}

/** The epochs of a recovery are a matter of chance. */
async function forceUntil(id: number, hasHighEpochs: boolean): Promise<void> {
  for (;;) {
    succeeded(await force(id))
    const image = imageOfCopy(decodeCopyFile(readFileSync(join(metadataLog(id), 'next-quorum'))))
    const epoch = image.topicsByName.get('orders')?.partitions[0]?.leaderEpoch ?? 0
    if (epoch > 5e6 === hasHighEpochs) return
    rmSync(metadataLog(id), { recursive: true })
  }
}

it.each([true, false])(
  'never mixes their records (the later has higher epochs: %s)',
  async (isHigher) => {
    const both = [1, 2]
    configure(both, both, () => ({ 'min.insync.replicas': '1' }))
    await start(...both)
    await samsa(1, 'topic create alone --replica-assignment 1')
    await samsa(1, 'produce -t alone', 'before\n')
    await fill(1)
    await loseQuorum(both, both)

    await forceUntil(1, !isHigher)
    await start(1)
    await write(1, numbers(1000, 1060))
    await samsa(1, 'produce -t alone', 'between\n')
    await stop('SIGKILL', 1)
    await forceUntil(2, isHigher)
    await start(2)
    await write(2, numbers(300, 360))

    await start(1)
    const underReplicated = async () =>
      JSON.parse(await samsa(2, 'topic describe orders --json'))[0].partitions.filter(
        ({ isr }: { isr: number[] }) => isr.length < 2,
      )
    await expect.poll(underReplicated, patience).toEqual([])
    await samsa(2, 'partition elect --execute')
    await expect.poll(() => read(1), patience).toEqual(numbers(0, 360))
    await samsa(1, 'produce -t alone', 'after\n')
    expect(await lines(1, 'alone')).toEqual(['before', 'between', 'after'])
    expect(running.get(1)?.stderr.includes('waits for a later epoch')).toBe(!isHigher)

    expect(await samsa(1, 'log strays')).toMatch(/orders.*diverged/)
    await samsa(1, 'log adopt orders --as other --execute')
    const adopted = async () => (await lines(1, 'other')).map(Number).filter((one) => one >= 300)
    await expect
      .poll(async () => (await adopted()).sort((a, b) => a - b), patience)
      .toEqual(numbers(1000, 1060))
  },
  timeoutMs,
)

it(
  'lets the bucket decide, which a controller reaches through a broker',
  async () => {
    const bucket = pathOf('bucket')
    mkdirSync(bucket)
    configure([1, 2], [2], (id) => (id === 2 ? { 'samsa.bucket': bucket } : {}))
    await start(1, 2)
    await fill(2)
    await samsa(2, 'backup now')
    await stop('SIGTERM', 2)
    await loseQuorum([1, 2], [2])
    const refusal = (text: RegExp) => ({ code: 1, stderr: expect.stringMatching(text) })

    expect(await force(1, '--from', data(2))).toMatchObject(refusal(/cannot be asked.*no broker/))
    renameSync(bucket, `${bucket}.away`)
    expect(await force(2)).toMatchObject(refusal(/cannot be asked/))
    renameSync(`${bucket}.away`, bucket)
    succeeded(await force(2))

    // As behind a broken network: a broker that knows only the former quorum.
    rmSync(metadataLog(2), { recursive: true })
    expect(await force(2)).toMatchObject(refusal(/knows another recovery, of 20/))
    configure([1], [2], (id) => (id === 2 ? { 'samsa.bucket': bucket } : {}))
    launch(2)
    const second = (...more: string[]) => force(1, '--from', grpc(2), '--from', grpc(4), ...more)
    await expect.poll(() => second(), patience).toMatchObject(refusal(/knows another recovery/))
    succeeded(await second('--ignore-bucket'))
    await start(1)
    await untilDone(2, ['backup', 'now'])

    // The next recovery has seen this one.
    await stop('SIGKILL', 1)
    rmSync(metadataLog(1), { recursive: true })
    succeeded(await second())
  },
  timeoutMs,
)

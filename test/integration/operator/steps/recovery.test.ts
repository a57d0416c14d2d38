// The annotation samsa.io/recover starts one recovery, and none while the quorum has a leader.

import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import type { Pod } from '../../../../operator/kube/objects.ts'
import { clusterPlace, Stage } from '../../../support/operator/stage.ts'

let stage: Stage
beforeEach(async () => {
  stage = await Stage.open()
  stage.create()
  await stage.settle()
})
afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const founder = { collection: 'v1/pods', namespace: 'ns', name: 'c-nodes-0' }
const annotations = () => stage.server.store.get(clusterPlace).metadata['annotations']
const commands = () =>
  (stage.list('v1/pods') as unknown as Pod[]).flatMap(({ spec }) =>
    (spec?.initContainers ?? []).map(({ args }) => args?.join(' ')),
  )

it('touches no pod of a cluster that has a leader', async () => {
  const pods = stage.podUids()
  stage.annotate({ 'samsa.io/recover': 'force' })
  await stage.passes(3)
  expect(stage.podUids()).toEqual(pods)
  expect(annotations()).toEqual({ 'samsa.io/last-recovery': expect.stringContaining('nothing to') })
})

it('refuses another value, and names those that it takes', async () => {
  vi.spyOn(stage.cluster, 'describe').mockRejectedValue(new Error('no leader'))
  const pods = stage.podUids()
  stage.annotate({ 'samsa.io/recover': 'yes' })
  await stage.passes(3)
  const refusal = 'refused: samsa.io/recover must be true, force or ignore-bucket'
  expect(annotations()).toEqual({ 'samsa.io/last-recovery': refusal })
  expect(stage.events('RecoveryEnded')).toEqual([refusal])
  expect(stage.podUids()).toEqual(pods)
})

it('runs the command in one pod, reports its outcome, and leaves no pod that runs it again', async () => {
  const silent = vi.spyOn(stage.cluster, 'describe').mockRejectedValue(new Error('no leader'))
  stage.annotate({ 'samsa.io/recover': 'true' })
  await stage.passes(3)
  expect(commands()).toEqual([
    expect.stringMatching(/^quorum recover --config .* --members 0,1,2 .* c-nodes-2\S+$/),
  ])
  stage.annotate({ 'samsa.io/recover': 'force' })
  await stage.passes(3)
  expect(commands()).toEqual([expect.stringMatching(/--force$/)])

  const state = { terminated: { exitCode: 0, message: 'goes on\nnothing is lost\n' } }
  const status = { initContainerStatuses: [{ name: 'recover', state }] }
  stage.server.store.mergePatch(founder, { status }, 'status')
  await stage.passes(3)
  expect(annotations()).toEqual({ 'samsa.io/last-recovery': 'goes on; nothing is lost' })
  expect(stage.events('RecoveryEnded')).toEqual(['goes on; nothing is lost'])
  expect(commands()).toHaveLength(1)
  silent.mockRestore()
  await stage.settle()
  expect(commands()).toEqual([])
})

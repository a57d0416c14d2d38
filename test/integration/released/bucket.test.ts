// A bucket as commit 9b81077 wrote it: one cluster with the record `first` in the topic `events`,
// and one that was restored from it and added `second`.

import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { releasedDataDir } from '../../support/released/data-directory.ts'
import { eventually, makeBucket, startTieredNode } from '../../support/tiering/tiered-node.ts'

const [first, second] = ['skbCLIEjRx6ueMFQXlF5sA', 'o-S4ZrYfQHqzeFYptI8w3Q']

it('restores the newest cluster, also under the id of a former one', async () => {
  const bucket = makeBucket()
  execFileSync('tar', ['-xzf', join(releasedDataDir, '9b81077/bucket.tgz'), '-C', bucket])
  await expect(startTieredNode(bucket, [`samsa.restore.from=${first}`])).rejects.toThrow(second)
  await expect(startTieredNode(bucket, [], { clusterId: second })).rejects.toThrow('CLUSTER_ID')
  const node = await startTieredNode(bucket, ['samsa.restore.from=latest'], { clusterId: first })
  expect(await eventually(() => node.values('events'))).toEqual(['first', 'second'])
  await node.backUp()
}, 180_000)

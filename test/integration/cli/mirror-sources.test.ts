// Sources that lack admin APIs, as hosted ones do: the rest follows, and the plan says so.

import type { apis } from '@samsa/proto/kafka/apis'
import { expect, it, onTestFinished, vi } from 'vitest'
import { Cluster } from '../../../kafka-client/cluster.ts'
import { runSamsaAt, samsaOutput, succeeded } from '../../support/cli/run-cli.ts'
import { startTestNode } from '../../support/node.ts'

const real = <Name extends keyof Cluster>(name: Name) => Cluster.prototype[name]

it('follows a source without admin APIs, keeps all its records, and says so', async () => {
  const [source, target] = await Promise.all([startTestNode(), startTestNode()])
  onTestFinished(async () => {
    vi.restoreAllMocks()
    await target.close()
    await source.close()
  })
  await samsaOutput(source.port, ['produce', '-t', 'orders'], { input: 'a\n' })
  const lacking: readonly (keyof typeof apis)[] = [
    'describeConfigs',
    'listGroups',
    'describeAcls',
    'describeClientQuotas',
    'describeUserScramCredentials',
    'listConfigResources',
  ]
  const [serves, toAny, toBroker] = [real('serves'), real('toAny'), real('toBroker')]
  const lacks = (cluster: Cluster, api: keyof typeof apis) =>
    cluster.brokers[0]?.port === source.port && lacking.includes(api)
  const refusal = () => Promise.reject(new Error('the source has no such API'))
  vi.spyOn(Cluster.prototype, 'serves').mockImplementation(async function (this: Cluster, api) {
    return !lacks(this, api) && serves.call(this, api)
  })
  vi.spyOn(Cluster.prototype, 'toAny').mockImplementation(function (this: Cluster, ...asked) {
    return lacks(this, asked[0]) ? refusal() : toAny.apply(this, asked)
  })
  vi.spyOn(Cluster.prototype, 'toBroker').mockImplementation(function (this: Cluster, ...asked) {
    return lacks(this, asked[1]) ? refusal() : toBroker.apply(this, asked)
  })

  const here = async (line: string) => succeeded(await runSamsaAt(target.port, line.split(' ')))
  const plan = await here(`mirror create old --source 127.0.0.1:${source.port} --execute`)
  for (const { stderr } of [plan, await here('mirror status')]) {
    for (const what of ['ACLs', 'quotas', 'the configs of topics', 'the offsets of groups'])
      expect(stderr).toContain(`left out: ${what}`)
  }
  await here('mirror promote old --execute')
  expect((await here('consume -t orders -e')).stdout).toBe('a\n')
  expect((await here('config get --topic orders')).stdout).toMatch(/retention.ms +-1/)
}, 240_000)

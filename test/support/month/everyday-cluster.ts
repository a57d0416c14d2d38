// The cluster for the clients of clients.ts: creates its topics and runs `samsa` commands on it.

import { type Finished } from '../conformance/processes.ts'
import { samsa } from '../conformance/samsa-cli.ts'
import { waitFor } from '../conformance/wait.ts'
import { topics } from './clients.ts'
import { DevCluster } from './dev-cluster.ts'
import type { Program } from './program.ts'

const commandTimeoutMs = 300_000
const wellTimeoutMs = 180_000

export class EverydayCluster {
  readonly nodes: DevCluster

  private constructor(nodes: DevCluster) {
    this.nodes = nodes
  }

  static async start(program: Program, nodes: number, nodesMax = nodes): Promise<EverydayCluster> {
    const cluster = new EverydayCluster(await DevCluster.make(nodesMax))
    await cluster.nodes.start(program, nodes)
    const small = ['segment.bytes=1048576']
    const cleaned = ['cleanup.policy=compact', 'segment.ms=5000', 'min.cleanable.dirty.ratio=0.01']
    const configs = (values: string[]) => values.flatMap((value) => ['--config', value])
    const plain = [topics.plain, topics.recreated, '--partitions', '3']
    await cluster.samsa('topic', 'create', ...plain, ...configs(small))
    await cluster.samsa(
      'topic',
      'create',
      topics.compacted,
      '--partitions',
      '2',
      ...configs(cleaned),
    )
    return cluster
  }

  get bootstrap(): string {
    return this.nodes.addressOf(1)
  }

  samsa(...args: string[]): Promise<Finished> {
    const target = ['--bootstrap-server', this.bootstrap]
    return samsa([...args, ...target], { timeoutMs: commandTimeoutMs })
  }

  /** Resolves when `samsa cluster status` finds nothing wrong. */
  async isWell(): Promise<void> {
    const args = ['cluster', 'status', '--check', '--bootstrap-server', this.bootstrap]
    let said = ''
    const isWell = async () => {
      const { code, text } = await samsa(args, { allowFailure: true })
      said = text
      return code === 0
    }
    const options = { what: 'the cluster to be well', timeoutMs: wellTimeoutMs, everyMs: 500 }
    await waitFor(isWell, options).catch((cause: unknown) => {
      throw new Error(`the cluster is not well: ${said}`, { cause })
    })
  }
}

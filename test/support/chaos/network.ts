// A separate network for each node, joined by a bridge, with faults on the links: cuts in one or
// both directions, loss, delay. Only used inside a sandbox (see sandbox.ts), and never changes
// interfaces of the machine.

import { runTool, toolWorks } from './run-tool.ts'

const subnet = '10.77.0'
const hubAddress = `${subnet}.254`
const bridge = 'chaos0'
// Fallback if the kernel lacks netem: a rate limit this low delays packets by queueing them.
const slowRate = '8mbit'
const delayMs = 40

export class FaultNetwork {
  readonly #ids: readonly number[]
  /** Whether the kernel can delay packets with netem, which small kernels often lack. */
  readonly hasNetem: boolean

  constructor(ids: readonly number[]) {
    this.#ids = ids
    // An earlier run may have left its links.
    this.close()
    runTool('ip', 'link', 'add', bridge, 'type', 'bridge')
    runTool('ip', 'address', 'add', `${hubAddress}/24`, 'dev', bridge)
    runTool('ip', 'link', 'set', bridge, 'up')
    for (const id of ids) this.#addNode(id)
    this.hasNetem = toolWorks('tc', 'qdisc', 'add', 'dev', link(1), 'root', 'netem', 'delay', '1ms')
    if (this.hasNetem) runTool('tc', 'qdisc', 'del', 'dev', link(1), 'root')
  }

  place(id: number): { host: string; launcher: readonly string[] } {
    return { host: address(id), launcher: ['nsenter', `--net=/run/netns/${name(id)}`, '--'] }
  }

  /** Drops packets from `from` to `to`; the other direction still works. */
  cutOneWay(from: number, to: number): void {
    this.#rule(to, 'ip', 'saddr', address(from), 'drop')
  }

  /** Drops everything that the node sends to other nodes and clients; it still receives. */
  mute(id: number): void {
    this.#outputRule(id, 'drop')
  }

  /** Drops all packets from and to this node. */
  isolate(id: number): void {
    this.#rule(id, 'drop')
    this.#outputRule(id, 'drop')
  }

  /** Cuts the node off from other nodes; clients still reach it. */
  isolateFromPeers(id: number): void {
    for (const other of this.#ids) {
      if (other === id) continue
      this.cutOneWay(other, id)
      this.cutOneWay(id, other)
    }
  }

  lose(id: number, percent: number): void {
    this.#rule(id, 'numgen', 'random', 'mod', '100', '<', String(percent), 'drop')
  }

  slowDown(id: number): void {
    const how = this.hasNetem
      ? ['netem', 'delay', `${delayMs}ms`, `${delayMs / 2}ms`]
      : ['tbf', 'rate', slowRate, 'burst', '32kb', 'latency', '400ms']
    const inNode = ['tc', 'qdisc', 'add', 'dev', 'eth0', 'root']
    runTool('nsenter', `--net=/run/netns/${name(id)}`, '--', ...inNode, ...how)
    runTool('tc', 'qdisc', 'add', 'dev', link(id), 'root', ...how)
  }

  /** Ends all faults of all links. */
  heal(): void {
    for (const id of this.#ids) {
      this.#nft(id, 'flush', 'table', 'ip', 'faults')
      toolWorks('tc', 'qdisc', 'del', 'dev', link(id), 'root')
      const inNode = [`--net=/run/netns/${name(id)}`, '--', 'tc', 'qdisc', 'del', 'dev', 'eth0']
      toolWorks('nsenter', ...inNode, 'root')
    }
  }

  /**
   * Removes the parts of the network that exist. Links are deleted explicitly, because a namespace
   * exists as long as a process uses it.
   */
  close(): void {
    for (const id of this.#ids) {
      toolWorks('ip', 'link', 'delete', link(id))
      toolWorks('ip', 'netns', 'delete', name(id))
    }
    toolWorks('ip', 'link', 'delete', bridge)
  }

  #addNode(id: number): void {
    runTool('ip', 'netns', 'add', name(id))
    const peer = ['type', 'veth', 'peer', 'name', 'eth0', 'netns', name(id)]
    runTool('ip', 'link', 'add', link(id), ...peer)
    runTool('ip', 'link', 'set', link(id), 'master', bridge)
    runTool('ip', 'link', 'set', link(id), 'up')
    runTool('ip', '-n', name(id), 'address', 'add', `${address(id)}/24`, 'dev', 'eth0')
    runTool('ip', '-n', name(id), 'link', 'set', 'eth0', 'up')
    runTool('ip', '-n', name(id), 'link', 'set', 'lo', 'up')
    this.#nft(id, 'add', 'table', 'ip', 'faults')
    for (const hook of ['input', 'output']) {
      const chain = `{ type filter hook ${hook} priority 0; policy accept; }`
      this.#nft(id, 'add', 'chain', 'ip', 'faults', hook, chain)
    }
  }

  /** Only applies to packets from the link, as a node must always reach itself. */
  #rule(id: number, ...rule: readonly string[]): void {
    this.#nft(id, 'add', 'rule', 'ip', 'faults', 'input', 'iifname', 'eth0', ...rule)
  }

  #outputRule(id: number, ...rule: readonly string[]): void {
    this.#nft(id, 'add', 'rule', 'ip', 'faults', 'output', 'oifname', 'eth0', ...rule)
  }

  #nft(id: number, ...args: readonly string[]): void {
    runTool('nsenter', `--net=/run/netns/${name(id)}`, '--', 'nft', ...args)
  }
}

function name(id: number): string {
  return `samsa-${id}`
}

/** Name of the link's interface at the bridge. */
function link(id: number): string {
  return `chaos-${id}`
}

function address(id: number): string {
  return `${subnet}.${id}`
}

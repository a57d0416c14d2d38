// What a node tells about itself for the management API, and RabbitMQ's names for it. Pure. Tools
// cannot decode a response without the fields of Erlang's machine, so those are 0.

import type { BrokerConfig } from '../../../config/broker-config.ts'

export interface ProcessStats {
  readonly pid: number
  readonly uptimeMs: number
  readonly processors: number
  readonly memory: Readonly<Record<'rss' | 'heapUsed' | 'heapTotal' | 'external' | 'limit', number>>
  /** 0 if the system tells no limit. */
  readonly descriptorsMax: number
  /** Of the directory with the least room. */
  readonly disk: Readonly<Record<'freeBytes' | 'reserveBytes', number>> & { isFull: boolean }
}

/** Since the node has started. */
export interface Churn {
  connection_created: number
  connection_closed: number
  channel_created: number
  channel_closed: number
  queue_declared: number
  queue_created: number
  queue_deleted: number
}

export interface NodeStats extends ProcessStats {
  readonly listeners: Readonly<ReturnType<typeof listenersOf>>
  readonly churn: Readonly<Churn>
}

export function listenersOf({ listeners, listenerProtocols }: BrokerConfig) {
  return listeners.map(({ listener, host, port }) => {
    const protocol: string = listenerProtocols.get(listener) ?? 'kafka'
    return {
      protocol: protocol === 'management' ? 'http' : protocol,
      ip_address: host || '::',
      port,
    }
  })
}

export function nodeJson(figures: NodeStats) {
  const { memory, disk, churn } = figures
  return {
    os_pid: String(figures.pid),
    uptime: figures.uptimeMs,
    processors: figures.processors,
    mem_used: memory.rss,
    mem_limit: memory.limit,
    // Memory has budgets, which hold up single publishers, and no alarm.
    mem_alarm: false,
    disk_free: disk.freeBytes,
    disk_free_limit: disk.reserveBytes,
    disk_free_alarm: disk.isFull,
    fd_total: figures.descriptorsMax,
    rates_mode: 'basic',
    enabled_plugins: [],
    run_queue: 0,
    proc_total: 0,
    ...churn,
  }
}

const ofErlang = `atom code connection_channels connection_other connection_readers
  connection_writers metadata_store metadata_store_ets metrics mgmt_db mnesia msg_index other_ets
  plugins queue_procs quorum_ets quorum_queue_procs reserved_unallocated
  stream_queue_coordinator_procs stream_queue_procs stream_queue_replica_reader_procs`.split(/\s+/)

export function memoryJson({ memory: { rss, heapUsed, heapTotal, external } }: NodeStats) {
  return {
    ...Object.fromEntries(ofErlang.map((name) => [name, 0])),
    other_proc: heapUsed,
    allocated_unused: Math.max(0, heapTotal - heapUsed),
    binary: external,
    other_system: Math.max(0, rss - heapTotal - external),
    strategy: 'rss',
    total: { rss, allocated: heapTotal + external, erlang: heapUsed + external },
  }
}

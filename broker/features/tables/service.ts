// Tables on a broker. The rest of the folder is loaded once a topic has or asks for a table.

import { configKey } from '@samsa/controller/image'
import { asksForTable, tableOffsetOf, topicsWithTables } from '@samsa/controller/tables/state'
import type { ProtocolServer } from '../../network/protocol-server.ts'
import { firstWithin, type NeededFrom } from '../../queues/backlog/finished.ts'
import { countersIn, gaugesIn, type Sample } from '../../runtime/prometheus.ts'
import type { FeatureContext, FeatureService, FeatureServices } from '../feature.ts'
import { OnFirstUse } from '../on-first-use.ts'
import type { Duty } from './duty.ts'
import type { Tables } from './tables.ts'

export class TableService implements FeatureService {
  readonly #node: FeatureContext
  readonly #tables = new OnFirstUse(() => this.#load())
  #unsubscribe = () => {}

  constructor(node: FeatureContext) {
    this.#node = node
    this.#registerMetrics()
  }

  get isUsed(): boolean {
    const image = this.#node.metadata()
    return image.tables.size > 0 || topicsWithTables(image).length > 0
  }

  start(): void {
    const { controller, onFault } = this.#node
    // Never rejects.
    const open = () => void this.#tables.openOr(onFault)
    const prefix = configKey('topic', '')
    this.#tables.start()
    this.#unsubscribe = controller.subscribe((image, { changedConfigs }) => {
      if (this.#tables.isRequested) return
      const asks = (key: string) =>
        key.startsWith(prefix) && asksForTable(image, key.slice(prefix.length))
      if (image.tables.size > 0 || changedConfigs.values().some(asks)) open()
    })
    if (this.isUsed) open()
  }

  open(): Promise<Tables> {
    return this.#tables.open()
  }

  async server(): Promise<ProtocolServer> {
    const [{ catalogServer }, tables] = await Promise.all([
      import('./catalog-server.ts'),
      this.open(),
    ])
    return catalogServer(this.#node.services(), tables.catalog)
  }

  readonly neededFrom: NeededFrom = async (log, expiredEnd) => {
    const [{ table }, image] = [log.config, this.#node.metadata()]
    const offset = tableOffsetOf(image, log) ?? 0
    if (table === null || offset >= expiredEnd) return expiredEnd
    return Math.max(offset, await firstWithin(log, image, expiredEnd, table.waitBytesMax))
  }

  readonly fillTable: FeatureServices['fillTable'] = async (topic, ...rest) =>
    asksForTable(this.#node.metadata(), topic)
      ? (await this.open()).admin.fill(topic, ...rest)
      : null

  close(): Promise<void> {
    this.#unsubscribe()
    return this.#tables.close()
  }

  async #load(): Promise<() => Tables> {
    const loading = [import('./tables.ts'), this.#node.loadGateway()] as const
    const [{ Tables }, loaded] = await Promise.all(loading)
    return () => new Tables(this.#node, loaded)
  }

  #registerMetrics(): void {
    const [gauge, counter] = [gaugesIn(this.#node.registry), countersIn(this.#node.registry)]
    const duties = () => [...(this.#tables.part?.duties.values() ?? [])]
    const each = (valueOf: (duty: Duty) => number) => () =>
      duties().map((duty): Sample => [duty.topic, valueOf(duty)])
    gauge(
      'samsa_table_lag_offsets',
      "Offsets of the led partitions that the topic's table lacks.",
      ['topic'],
      each((duty) => duty.lagOffsets),
    )
    gauge(
      'samsa_table_lag_seconds',
      'For how long the table has lacked some of those offsets.',
      ['topic'],
      each((duty) => duty.lagMs / 1000),
    )
    gauge(
      'samsa_table_failing',
      "1 if this broker's last attempt to write or maintain the table has failed.",
      ['topic'],
      each((duty) => Number(duty.problem !== '')),
    )
    counter(
      'samsa_table_rows_total',
      "Records that this broker has added to the topic's table, or to its table of errors.",
      ['topic', 'part'],
      () =>
        duties().flatMap(({ topic, totals }): Sample[] => [
          [topic, 'rows', totals.rows],
          [topic, 'errors', totals.errorRows],
        ]),
    )
    counter(
      'samsa_table_skipped_offsets_total',
      'Offsets that a log has deleted or compacted before the table had them.',
      ['topic'],
      each((duty) => duty.skippedOffsets),
    )
    counter(
      'samsa_table_cpu_seconds_total',
      'Processor time of the thread that writes tables.',
      () => (this.#tables.part?.host.cpuMs ?? 0) / 1000,
    )
  }
}

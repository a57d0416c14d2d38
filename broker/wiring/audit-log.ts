// The audit log of a node with any roles: writes lines to the node's log under the name
// samsa.audit. A broker copies them to the audit topic (peer/audit-topic.ts).

import type { Logger } from '@samsa/base/logger'
import { Audit } from '../access/audit/audit.ts'
import type { AuditLine } from '../access/audit/event.ts'
import type { BrokerConfig } from '../config/broker-config.ts'
import { Counter, type MetricsRegistry } from '../runtime/prometheus.ts'
import { systemTimers } from '../runtime/system-time.ts'

export class AuditLog {
  readonly audit: Audit
  readonly #dropped: InstanceType<typeof Counter<'to'>>
  #copy: (line: AuditLine) => void = () => {}

  /** `lines` is a separate logger, not affected by samsa.log.level. */
  constructor(staticConfig: BrokerConfig, registry: MetricsRegistry, lines: Logger) {
    this.#dropped = new Counter({
      name: 'samsa_audit_dropped_events_total',
      help: 'Events that the audit log had no room for, by where they were to go.',
      labelNames: ['to'],
      registers: [registry],
    })
    this.audit = new Audit({
      kinds: staticConfig.auditEvents,
      timers: systemTimers,
      emit: (line) => {
        lines.info(line, 'audit')
        this.#copy(line)
      },
      onDropped: () => this.countDropped('log'),
    })
  }

  copyTo(copy: (line: AuditLine) => void): void {
    this.#copy = copy
  }

  countDropped(to: 'log' | 'topic'): void {
    this.#dropped.inc({ to })
  }
}

// What the page gets of Kafka Connect's connectors. Secrets are masked in all of it. Types only.

export type ConnectorConfig = Readonly<Record<string, string | null>>

export interface ConnectorRow {
  readonly name: string
  /** 'source', 'sink' or 'unknown'. */
  readonly type: string
  readonly className: string | null
  /** As Connect reports it: RUNNING, PAUSED, STOPPED, FAILED, UNASSIGNED or RESTARTING. */
  readonly state: string
  readonly taskStates: readonly string[]
}

export interface InstanceStatus {
  readonly state: string
  readonly worker: string | null
  /** The stack trace of a failure. */
  readonly trace: string | null
}

export interface TaskStatus extends InstanceStatus {
  readonly id: number
}

export interface ConnectorView {
  readonly name: string
  readonly type: string
  readonly status: InstanceStatus
  readonly tasks: readonly TaskStatus[]
  readonly config: ConnectorConfig
  /** What stands in `config` for a secret. */
  readonly mask: string
  /** Identifies the config, so that an edit does not undo another's. */
  readonly version: string
  readonly mayAlter: boolean
}

export interface ConfigPreview {
  readonly changes: readonly ConfigChange[]
  /** What the worker's validation has found. */
  readonly errors: readonly { readonly key: string; readonly message: string }[]
}

export interface ConfigChange {
  readonly key: string
  /** Null if the key is not set. */
  readonly from: string | null
  readonly to: string | null
}

// The result of `diagnose`, as `samsa doctor --json` prints it and the console shows it.

/**
 * `critical`: something has failed, or is about to. `warning`: one more failure loses data or stops
 * clients, or clients are held up. `info`: it may be intended.
 */
export const severities = ['critical', 'warning', 'info'] as const

export type Severity = (typeof severities)[number]

export const checkNames = [
  'nodes',
  'quorum',
  'partitions',
  'replication',
  'min-insync',
  'placement',
  'load',
  'disks',
  'backup',
  'certificates',
  'acls',
  'groups',
  'transactions',
  'mqtt-rules',
  'mirrors',
  'tables',
  'versions',
] as const

export type CheckName = (typeof checkNames)[number]

/** A thing that a finding is about. */
export interface Subject {
  readonly kind: 'cluster' | 'node' | 'topic' | 'group' | 'mirror' | 'rule' | 'acl' | 'feature'
  /** For a node, its id; for an ACL, its principal. */
  readonly name: string
  readonly detail: string | null
}

export interface Finding {
  /** Such as 'single-replica'. Stays the same while the risk lasts; unique in a diagnosis. */
  readonly id: string
  readonly check: CheckName
  readonly severity: Severity
  /** What is wrong, and what follows from that, in sentences. */
  readonly summary: string
  /** The first few; `subjectCount` counts all. */
  readonly subjects: readonly Subject[]
  readonly subjectCount: number
  /** What to do, in sentences. */
  readonly fix: string
  /** The command of the fix, for a POSIX shell; null if no command does it. */
  readonly command: string | null
}

export interface CheckResult {
  readonly name: CheckName
  readonly title: string
  /** `passed` only if the check saw all that it needs. `found`: it has findings. */
  readonly status: 'passed' | 'found' | 'not-checked'
  /** What the check could not see, and why. A check with findings may have these, too. */
  readonly notChecked: readonly string[]
}

export interface Diagnosis {
  readonly clusterId: string
  readonly checkedAtMs: number
  /** The most severe first. */
  readonly findings: readonly Finding[]
  readonly checks: readonly CheckResult[]
}

// The table of checks. Runs them on a snapshot, and bounds and sorts what they find. Pure.

import { counted } from '@samsa/kafka-client/counted'
import { reasonsMax, subjectsMax, textLengthMax } from '../limits.ts'
import type { Snapshot } from '../snapshot.ts'
import {
  type CheckName,
  type CheckResult,
  checkNames,
  type Diagnosis,
  type Finding,
  severities,
} from '../types.ts'
import { checkAcls } from './acls.ts'
import { checkCertificates } from './certificates.ts'
import type { Check, Risk } from './check.ts'
import { checkGroups, checkTransactions } from './clients.ts'
import { checkMirrors, checkRules, checkTables } from './features.ts'
import { checkLoad } from './load.ts'
import { checkNodes, checkQuorum } from './nodes.ts'
import { checkPartitions } from './partitions.ts'
import { checkPlacement } from './placement.ts'
import { checkMinInsync, checkReplication } from './replication.ts'
import { checkBackup, checkDisks } from './storage.ts'
import { checkVersions } from './versions.ts'

const table: Readonly<Record<CheckName, readonly [title: string, check: Check]>> = {
  nodes: ['Brokers', checkNodes],
  quorum: ['Controller quorum', checkQuorum],
  partitions: ['Leaders and in-sync replicas', checkPartitions],
  replication: ['Number of replicas', checkReplication],
  'min-insync': ['min.insync.replicas', checkMinInsync],
  placement: ['Machines and racks of replicas', checkPlacement],
  load: ['Load of brokers', checkLoad],
  disks: ['Disks', checkDisks],
  backup: ['Backup', checkBackup],
  certificates: ['Certificates', checkCertificates],
  acls: ['ACLs', checkAcls],
  groups: ['Consumer groups', checkGroups],
  transactions: ['Transactions', checkTransactions],
  'mqtt-rules': ['MQTT rules', checkRules],
  mirrors: ['Mirrors', checkMirrors],
  tables: ['Iceberg tables', checkTables],
  versions: ['Releases and feature levels', checkVersions],
}

export function runChecks(snapshot: Snapshot, names: readonly CheckName[] = checkNames): Diagnosis {
  const findings: Finding[] = []
  const checks = names.map((name): CheckResult => {
    const [title, check] = table[name]
    const { risks, gaps } = check(snapshot)
    const found = risks.filter(({ subjects }) => subjects.length > 0)
    findings.push(...found.map((risk) => findingOf(name, risk)))
    const reasons = [...new Set(gaps.filter((gap) => gap !== null))]
    const notChecked = reasons.slice(0, reasonsMax).map(clip)
    const moreCount = reasons.length - reasonsMax
    if (moreCount > 0) notChecked.push(counted(moreCount, 'more reason'))
    const status = found.length > 0 ? 'found' : reasons.length > 0 ? 'not-checked' : 'passed'
    return { name, title, status, notChecked }
  })
  findings.sort((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity))
  return { clusterId: snapshot.state.clusterId, checkedAtMs: snapshot.atMs, findings, checks }
}

function findingOf(check: CheckName, risk: Risk): Finding {
  const { id, severity, summary, fix, command = null } = risk
  const subjects = risk.subjects.slice(0, subjectsMax).map(({ kind, name, detail }) => {
    return { kind, name: clip(name), detail: detail === null ? null : clip(detail) }
  })
  const subjectCount = risk.subjects.length
  return { id, check, severity, summary, subjects, subjectCount, fix, command }
}

function clip(text: string): string {
  return text.length > textLengthMax ? `${text.slice(0, textLengthMax).toWellFormed()}…` : text
}

// Runs `samsa doctor` in tests, and picks findings and checks from its result.

import type { CheckName, Diagnosis, Finding } from '@samsa/doctor/types'
import { samsaOutput } from './cli/run-cli.ts'

export async function doctorAt(server: number | string, ...args: string[]): Promise<Diagnosis> {
  return JSON.parse(await samsaOutput(server, ['doctor', '--json', '--fail-on', 'never', ...args]))
}

export function findingOf({ findings }: Diagnosis, id: string): Finding | undefined {
  return findings.find((one) => one.id === id)
}

/** The names of a finding's subjects; none without the finding. */
export function namesIn(diagnosis: Diagnosis, id: string): string[] {
  return findingOf(diagnosis, id)?.subjects.map(({ name }) => name) ?? []
}

export function checksThat(
  { checks }: Diagnosis,
  status: Diagnosis['checks'][number]['status'],
): CheckName[] {
  return checks.filter((one) => one.status === status).map(({ name }) => name)
}

/** The arguments of a finding's command, which must have no quotes. */
export function fixOf(diagnosis: Diagnosis, id: string): string[] {
  const command = findingOf(diagnosis, id)?.command
  if (!command) throw new Error(`no command for ${id} in ${JSON.stringify(diagnosis.findings)}`)
  return command.split(' ').slice(1)
}

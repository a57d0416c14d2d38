// Formats the doctor's diagnosis for people: the findings, then what was not checked. Pure.

import { printable } from '@samsa/base/text'
import { type Diagnosis, type Finding, type Severity, severities } from '@samsa/doctor/types'
import { counted, formatCount } from '@samsa/kafka-client/counted'
import { wrap } from '../command/wrap.ts'
import type { Paint, Tone } from '../format/colour.ts'

const tones: Readonly<Record<Severity, Tone>> = { critical: 'bad', warning: 'warn', info: 'quiet' }
const columns = 100
const indent = '  '

export function formatDiagnosis({ clusterId, findings, checks }: Diagnosis, paint: Paint): string {
  const incomplete = checks.filter(({ notChecked }) => notChecked.length > 0)
  const passed = checks.filter(({ status }) => status === 'passed').map(({ name }) => name)
  const blocks = findings.map((finding) => findingLines(finding, paint))
  if (incomplete.length > 0) {
    const reasons = incomplete.flatMap(({ name, notChecked }) =>
      notChecked.flatMap((reason) => paragraph(`${name}: ${reason}`, indent)),
    )
    blocks.push([paint('warn', 'NOT CHECKED, or only in part'), ...reasons])
  }
  if (passed.length > 0) blocks.push([paint('good', 'PASSED'), ...paragraph(passed.join(', '))])
  const counts = severities.map((severity) => {
    const count = findings.filter((one) => one.severity === severity).length
    return severity === 'warning' ? counted(count, severity) : `${count} ${severity}`
  })
  const total = `${passed.length} of ${counted(checks.length, 'check')} passed`
  const partial = incomplete.length > 0 ? `, ${incomplete.length} could not see everything` : ''
  blocks.push([`Cluster ${printable(clusterId)}: ${counts.join(', ')}. ${total}${partial}.`])
  return `${blocks.map((lines) => lines.join('\n')).join('\n\n')}\n`
}

function findingLines(finding: Finding, paint: Paint): string[] {
  const { id, check, severity, summary, subjects, subjectCount, fix, command } = finding
  const named = subjects.flatMap(({ kind, name, detail }) => {
    // The last line names the cluster.
    if (kind === 'cluster') return detail ?? []
    return detail === null ? `${kind} ${name}` : `${kind} ${name}: ${detail}`
  })
  const moreCount = subjectCount - subjects.length
  if (moreCount > 0) named.push(`and ${formatCount(moreCount)} more`)
  return [
    `${paint(tones[severity], severity.toUpperCase())} ${id} ${paint('quiet', `(check ${check})`)}`,
    ...paragraph(summary),
    ...named.flatMap((line) => paragraph(`- ${line}`, indent)),
    ...paragraph(`Fix: ${fix}`),
    ...(command === null ? [] : [`${indent}$ ${printable(command)}`]),
  ]
}

/** Any client may name a group, and a terminal would obey the control characters in that name. */
function paragraph(text: string, hanging = ''): string[] {
  return wrap(printable(text), columns - indent.length, hanging).map((line) => indent + line)
}

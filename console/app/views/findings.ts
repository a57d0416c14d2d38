// The findings of `samsa doctor` in the overview: each risk with its fix, and what was not checked.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { Diagnosis, Finding, Findings } from '../../model.ts'
import { code, failure, link, name, sentence, state } from '../parts/elements.ts'
import { send } from '../server.ts'
import { count, time, visible } from '../text/format.ts'

export interface FindingListProps {
  readonly findings: Findings
  readonly reload: () => void
}

export function FindingList({ findings, reload }: FindingListProps): JSX.Element {
  const { diagnosis, isRunning, failure: reason } = findings
  const [error, setError] = useState<Error>()
  const again = () => {
    setError(undefined)
    void send('/api/findings', {}).then(reload, setError)
  }
  return h(
    'div',
    null,
    failure(error),
    diagnosis?.findings.map(findingOf),
    diagnosis && gapsOf(diagnosis),
    h(
      'p',
      { class: 'muted' },
      reason !== null && `Not checked: ${visible(reason)}. `,
      diagnosis && totalOf(diagnosis),
      isRunning
        ? 'Checking…'
        : h('button', { type: 'button', class: 'quiet', onClick: again }, 'Check again'),
    ),
  )
}

function totalOf({ checks, checkedAtMs }: Diagnosis): string {
  const passed = checks.filter(({ status }) => status === 'passed').length
  return `${passed} of ${checks.length} checks passed at ${time(checkedAtMs, Date.now())}. `
}

const tones = { critical: 'bad', warning: 'warn', info: 'quiet' } as const

function findingOf(finding: Finding): JSX.Element {
  const { id, severity, summary, subjects, subjectCount, fix, command } = finding
  const more = subjectCount - subjects.length
  return h(
    'details',
    { key: id },
    h('summary', null, state(tones[severity], severity), h('span', null, visible(summary))),
    h('ul', null, subjects.map(subjectOf), more > 0 && h('li', null, `and ${count(more)} more`)),
    h('p', null, visible(fix)),
    command !== null && h('p', null, code(visible(command))),
  )
}

const pages: Readonly<Record<string, string>> = { topic: 'topics', group: 'groups' }

function subjectOf({ kind, name: text, detail }: Finding['subjects'][number]): JSX.Element {
  const page = pages[kind]
  const named = page === undefined ? name(text) : link(text, page, text)
  return h('li', null, `${kind} `, named, detail !== null && `: ${visible(detail)}`)
}

function gapsOf({ checks }: Diagnosis): JSX.Element | null {
  const gaps = checks.flatMap(({ title, notChecked }) =>
    notChecked.map((reason) => h('li', null, visible(sentence(`${title}: ${reason}`)))),
  )
  if (gaps.length === 0) return null
  const summary = h('span', null, 'Some checks could not see everything.')
  return h(
    'details',
    null,
    h('summary', null, state('quiet', 'not checked'), summary),
    h('ul', null, gaps),
  )
}

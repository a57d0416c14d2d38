// Checks Samsa's own features: the rules of MQTT, mirrors and tables.

import { counted } from '@samsa/kafka-client/counted'
import { argumentOf, type Check, countedAs, notChecked, type Risk, subject } from './check.ts'

export const checkRules: Check = ({ rules }) => {
  if (rules.kind === 'unknown') return notChecked(rules)
  const missing = rules.value.filter(({ topicState }) => topicState === 'missing')
  const hidden = rules.value.filter(({ topicState }) => topicState === 'hidden').length
  const topics = [...new Set(missing.map(({ topic }) => topic))].map((name) => ({ name }))
  const risk: Risk = {
    id: 'rule-without-topic',
    severity: 'critical',
    summary:
      `${countedAs(missing.length, 'MQTT rule', 'leads', 'lead')} to a topic that does not ` +
      'exist. Messages that match are refused.',
    subjects: missing.map(({ filter, topic }) => subject('rule', filter, `topic ${topic}`)),
    fix: 'Create the topic, or remove the rule with samsa mqtt remove-rule.',
    command: `samsa topic create ${argumentOf(topics, 'TOPIC')}`,
  }
  const gap = `this user may not describe the topics of ${counted(hidden, 'rule')}`
  return { risks: [risk], gaps: [hidden > 0 ? gap : null] }
}

export const checkMirrors: Check = ({ mirrors }) => {
  if (mirrors.kind === 'unknown') return notChecked(mirrors)
  const judged = mirrors.value.map(({ name, problems, topics }) => {
    const ofTopics = topics.flatMap((one) =>
      one.problem ? `topic ${one.name}: ${one.problem}` : [],
    )
    const isSettled = topics.every(({ state, lag }) => state === 'promoted' || lag !== null)
    return { name, problems: [...problems, ...ofTopics], isSettled }
  })
  const subjects = judged.flatMap(({ name, problems: [first, ...others] }) => {
    const more = others.length > 0 ? ` (and ${counted(others.length, 'more problem')})` : ''
    return first === undefined ? [] : [subject('mirror', name, first + more)]
  })
  const risk: Risk = {
    id: 'mirror-failing',
    severity: 'critical',
    summary: `${countedAs(subjects.length, 'mirror', 'fails', 'fail')} to follow the source.`,
    subjects,
    fix: "Check that the source runs, and accepts the mirror's log-in. The status lists each problem.",
    command: 'samsa mirror status',
  }
  const unsettled = judged.filter((one) => one.problems.length === 0 && !one.isSettled).length
  const gap = `the lag of ${counted(unsettled, 'mirror')} is not known yet`
  return { risks: [risk], gaps: [unsettled > 0 ? gap : null] }
}

export const checkTables: Check = ({ tables, hiddenTopics }) => {
  if (tables.kind === 'unknown') return notChecked(tables)
  const failing = tables.value
    .filter(({ state }) => state === 'failing' || state === 'unknown')
    .map(({ topic, message }) => subject('topic', topic, message))
  const skipping = tables.value
    .filter(({ skippedOffsets }) => skippedOffsets > 0)
    .map(({ topic, skippedOffsets }) => subject('topic', topic, counted(skippedOffsets, 'offset')))
  const risks: Risk[] = [
    {
      id: 'table-failing',
      severity: 'warning',
      summary:
        `${countedAs(failing.length, 'table', 'fails', 'fail')}, or cannot be checked. Queries ` +
        'may lack new records, and retention waits for them only up to table.wait.max.bytes.',
      subjects: failing,
      fix: 'Remove the cause that the status names. The brokers then catch up by themselves.',
      command: `samsa table status ${argumentOf(failing, 'TOPIC')}`,
    },
    {
      id: 'table-skipped-offsets',
      // It lasts as long as the table, also after its cause is gone.
      severity: 'info',
      summary: `${countedAs(skipping.length, 'table', 'lacks', 'lack')} some deleted records.`,
      subjects: skipping,
      fix: "To prevent further gaps, raise the topic's retention or its table.wait.max.bytes.",
    },
  ]
  return { risks, gaps: [hiddenTopics] }
}

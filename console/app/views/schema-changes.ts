// The dialogs that check and register a schema, and that set a level of compatibility.

import { type ComponentChildren, h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { CompatibilityLevel, SchemaCheck, SubjectView } from '../../model.ts'
import { goTo, pathTo } from '../address.ts'
import { Dialog, field } from '../parts/dialog.ts'
import { usePreview, warning } from '../parts/preview.ts'
import { schemaText } from '../parts/schema-text.ts'
import { send } from '../server.ts'
import { visible } from '../text/format.ts'

const types: Readonly<Record<string, string>> = {
  Avro: 'AVRO',
  Protobuf: 'PROTOBUF',
  'JSON Schema': 'JSON',
}

export interface RegisterSchemaProps {
  /** Null: the user names the subject. */
  readonly subject: string | null
  /** The version that the form begins with. */
  readonly base: SubjectView | null
  /** False in a read-only console, where the dialog only checks. */
  readonly mayChange: boolean
  readonly onClose: () => void
  readonly onDone: () => void
}

export function RegisterSchema(props: RegisterSchemaProps): JSX.Element {
  const { base, mayChange, onClose, onDone } = props
  const [subject, setSubject] = useState(props.subject ?? '')
  const [format, setFormat] = useState(base?.type ?? 'Avro')
  const [schema, setSchema] = useState(base?.text ?? '')
  const [referenceText, setReferenceText] = useState(
    (base?.references ?? []).map((one) => `${one.name}=${one.subject}:${one.version}`).join('\n'),
  )
  const references = referencesIn(referenceText)
  const path = `/api${pathTo('schemas', subject)}`
  // With the subject, so that a check does not count for another one.
  const input = { subject, type: types[format], schema, references }
  const { found, step } = usePreview<SchemaCheck>(`${path}/check`, input)
  const isNew = found?.isCompatible === true && found.existingVersion === null
  const register = async () => {
    await send(`${path}/versions`, input)
    onDone()
    goTo(pathTo('schemas', subject))
  }
  const of = props.subject === null ? '' : ` for ${visible(props.subject)}`
  return h(
    Dialog,
    {
      title: `${mayChange ? 'Register' : 'Check'} a schema${of}`,
      action: isNew && mayChange ? 'Register schema' : 'Check compatibility',
      isReady: references !== null && (found === undefined || (isNew && mayChange)),
      preview:
        references === null
          ? warning('write each reference as NAME=SUBJECT:VERSION')
          : found === undefined
            ? null
            : verdictOf(found, subject),
      onClose,
      onAction: () => step(register),
    },
    h(
      'div',
      { class: 'fields roomy' },
      props.subject === null &&
        field({
          label: 'Subject',
          value: subject,
          onInput: setSubject,
          placeholder: 'orders-value',
          isRequired: true,
        }),
      field({ label: 'Format', value: format, onInput: setFormat, choices: Object.keys(types) }),
    ),
    field({
      label: 'Schema',
      value: schema,
      onInput: setSchema,
      isLong: true,
      rows: found === undefined ? 14 : 6,
      isRequired: true,
    }),
    field({
      label: 'References',
      value: referenceText,
      onInput: setReferenceText,
      hint: 'One NAME=SUBJECT:VERSION per line, for types from other subjects',
      isLong: true,
      rows: 1,
    }),
  )
}

/** Null if a line is not valid. */
function referencesIn(text: string): SubjectView['references'] | null {
  const references = []
  for (const line of text.split('\n').filter((one) => one.trim() !== '')) {
    const [, name, subject, version] = /^([^=]+)=(.+):(\d+)$/.exec(line.trim()) ?? []
    if (name === undefined || subject === undefined) return null
    references.push({ name, subject, version: Number(version) })
  }
  return references
}

function verdictOf(check: SchemaCheck, subject: string): ComponentChildren {
  const { isCompatible, messages, level, latestVersion, existingVersion, runs } = check
  const name = visible(subject)
  if (existingVersion !== null)
    return `This schema is version ${existingVersion} of ${name} already.`
  const at = level === null ? '' : ` at the level ${level}`
  const verdict = !isCompatible
    ? [warning(`the schema is not compatible with ${subject}${at}`), messages.map(reasonOf)]
    : h('p', null, acceptance(check, name, at))
  return [
    verdict,
    latestVersion !== null && [
      h('b', null, `Changes from version ${latestVersion}`),
      schemaText(runs, true),
    ],
  ]
}

function reasonOf(message: string): JSX.Element {
  return h('p', { class: 'name' }, visible(message))
}

function acceptance({ latestVersion, level }: SchemaCheck, name: string, at: string): string {
  if (latestVersion === null) return `The schema is valid. ${name} is a new subject.`
  if (level === 'NONE')
    return `The schema is valid. ${name} has the level NONE, so it is not compared.`
  return `The schema is compatible with ${name}${at}.`
}

const readsOld = 'Consumers with a new schema must be able to read data of'
const readsNew = 'Data of a new schema must be readable by consumers with'
const both = 'A new schema must be compatible in both directions with'
const levels: Readonly<Record<CompatibilityLevel, string>> = {
  BACKWARD: `${readsOld} the latest version.`,
  BACKWARD_TRANSITIVE: `${readsOld} all earlier versions.`,
  FORWARD: `${readsNew} the latest version.`,
  FORWARD_TRANSITIVE: `${readsNew} any earlier version.`,
  FULL: `${both} the latest version.`,
  FULL_TRANSITIVE: `${both} all earlier versions.`,
  NONE: 'Any valid schema will be accepted, even one that breaks consumers.',
}
const inherited = 'Use the default'

export interface SetCompatibilityProps {
  /** Null for the default of all subjects. */
  readonly subject: string | null
  /** Null if it is inherited. */
  readonly level: string | null
  readonly onClose: () => void
  readonly onDone: () => void
}

export function SetCompatibility(props: SetCompatibilityProps): JSX.Element {
  const { subject, onClose, onDone } = props
  const before = props.level ?? inherited
  const [level, setLevel] = useState(before)
  const path =
    subject === null
      ? '/api/schema-compatibility'
      : `/api${pathTo('schemas', subject)}/compatibility`
  const meaning = Object.entries(levels).find(([one]) => one === level)?.[1]
  const scope = subject === null ? 'Subjects with their own level keep it. ' : ''
  return h(
    Dialog,
    {
      title: subject === null ? 'Default compatibility' : `Compatibility of ${visible(subject)}`,
      action: level === inherited ? inherited : `Set to ${level}`,
      isReady: level !== before,
      isDanger: level === 'NONE',
      preview: [
        h('p', null, meaning ?? 'The subject will follow the default level of the registry.'),
        h('p', { class: 'muted' }, `${scope}Existing versions are not checked again.`),
      ],
      onClose,
      onAction: async () => {
        await send(path, { level: level === inherited ? null : level })
        onDone()
      },
    },
    field({
      label: 'Level',
      value: level,
      onInput: setLevel,
      choices: [...(subject === null ? [] : [inherited]), ...Object.keys(levels)],
    }),
  )
}

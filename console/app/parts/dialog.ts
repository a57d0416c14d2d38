// A native modal dialog: it traps the focus and closes on Escape. Every change goes through one,
// which describes the change first and keeps the input if the change fails.

import { type ComponentChildren, h, type JSX } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { failure } from './elements.ts'

export interface DialogProps {
  readonly title: string
  readonly children?: ComponentChildren
  /** What the button would do with the present input; null while that is not known. */
  readonly preview: ComponentChildren
  /** Label of the submit button: 'Delete orders'. */
  readonly action: string
  readonly isDanger?: boolean
  readonly isReady?: boolean
  /** Resolves with 'stay' to keep the dialog open, as after a check; otherwise it closes. */
  readonly onAction: () => Promise<unknown>
  readonly onClose: () => void
}

export function Dialog(props: DialogProps): JSX.Element {
  const { title, children, preview, action, onAction, onClose } = props
  const { isDanger = false, isReady = true } = props
  const element = useRef<HTMLDialogElement>(null)
  const [error, setError] = useState<Error>()
  const [isBusy, setBusy] = useState(false)
  useEffect(() => {
    element.current?.showModal()
  }, [])
  const act = async (event: Event) => {
    event.preventDefault()
    if (isBusy || !isReady) return
    setBusy(true)
    setError(undefined)
    try {
      if ((await onAction()) !== 'stay') element.current?.close()
    } catch (caught) {
      setError(caught as Error)
    }
    setBusy(false)
  }
  // Stay open during a request: it cannot be undone, and a closed dialog could not show a failure.
  // `closedby` does this even for a second Escape; this handler is for browsers that lack it.
  const onCancel = (event: Event) => {
    if (isBusy) event.preventDefault()
  }
  return h(
    'dialog',
    {
      ref: element,
      closedby: isBusy ? 'none' : 'closerequest',
      onClose,
      onCancel,
      onKeyDown: dropHeldEnter,
      'aria-label': title,
    },
    h(
      'form',
      { onSubmit: (event: Event) => void act(event) },
      h('h2', null, title),
      h(
        'div',
        { class: 'dialog-body' },
        children,
        preview === null ? null : h('div', { class: 'preview', role: 'status' }, preview),
      ),
      failure(error),
      h(
        'div',
        { class: 'dialog-actions' },
        h(
          'button',
          {
            type: 'button',
            class: 'quiet',
            disabled: isBusy,
            onClick: () => element.current?.close(),
          },
          'Cancel',
        ),
        h(
          'button',
          {
            type: 'submit',
            class: isDanger ? 'danger' : 'main',
            disabled: !isReady || isBusy,
            onClick: dropSecondClick,
          },
          isBusy ? 'Working…' : action,
        ),
      ),
    ),
  )
}

/** After a preview the same button applies the change, which a double click must not do. */
function dropSecondClick(event: MouseEvent): void {
  if (event.detail > 1) event.preventDefault()
}

/** Enter repeats while it is held, and would confirm what the user has not read yet. */
function dropHeldEnter(event: KeyboardEvent): void {
  const isText = event.target instanceof HTMLTextAreaElement
  if (event.key === 'Enter' && event.repeat && !isText) event.preventDefault()
}

/** Shows one dialog at a time: buttons call `open`, and the view renders `dialog`. */
export function useDialog(): {
  readonly dialog: JSX.Element | null
  readonly open: (make: (onClose: () => void) => JSX.Element) => void
} {
  const [dialog, setDialog] = useState<JSX.Element | null>(null)
  const close = () => setDialog(null)
  return { dialog, open: (make) => setDialog(make(close)) }
}

export function checkbox(label: string, checked: boolean, onChange: () => void): JSX.Element {
  return h('label', { class: 'check' }, h('input', { type: 'checkbox', checked, onChange }), label)
}

export interface FieldProps {
  readonly label: string
  readonly value: string
  readonly onInput: (value: string) => void
  readonly hint?: string
  readonly type?: 'text' | 'number' | 'password' | 'datetime-local'
  readonly placeholder?: string
  readonly isRequired?: boolean
  readonly choices?: readonly string[]
  readonly isLong?: boolean
  readonly rows?: number
  readonly autocomplete?: string
}

export function field(props: FieldProps): JSX.Element {
  const { label, value, onInput, hint, type = 'text', isRequired = false, choices, isLong } = props
  const onChange = (event: Event) => onInput((event.target as HTMLInputElement).value)
  const shared = {
    value,
    required: isRequired,
    onInput: onChange,
    'aria-label': label,
    'aria-description': hint,
  } as const
  const input =
    choices !== undefined
      ? h(
          'select',
          shared,
          choices.map((one) => h('option', { key: one, value: one }, one)),
        )
      : isLong === true
        ? h('textarea', { ...shared, rows: props.rows ?? 6, spellcheck: false })
        : h('input', {
            ...shared,
            type,
            placeholder: props.placeholder,
            step: type === 'datetime-local' ? 1 : undefined,
            min: type === 'number' ? 1 : undefined,
            autocomplete: props.autocomplete ?? 'off',
            spellcheck: false,
          })
  return h(
    'label',
    { class: 'field' },
    h('span', null, label),
    input,
    hint === undefined ? null : h('small', null, hint),
  )
}

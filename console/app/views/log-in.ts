// The log-in form. People log in as users of the cluster, and have those users' rights.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { Session } from '../../model.ts'
import { field } from '../parts/dialog.ts'
import { failure, useTitle } from '../parts/elements.ts'
import { logIn } from '../server.ts'

export interface LogInProps {
  readonly session: Session
  readonly onDone: (session: Session) => void
}

export function LogIn({ session, onDone }: LogInProps): JSX.Element {
  useTitle('Log in')
  const [user, setUser] = useState('')
  const [password, setPassword] = useState('')
  const [error, setError] = useState<Error>()
  const [isBusy, setBusy] = useState(false)
  const submit = (event: Event) => {
    event.preventDefault()
    // Two log-ins could leave the page with the token of one and the cookie of the other.
    if (isBusy) return
    setBusy(true)
    setError(undefined)
    logIn(user, password)
      .finally(() => setBusy(false))
      .then(onDone, setError)
  }
  return h(
    'main',
    { class: 'log-in' },
    h(
      'form',
      { onSubmit: submit },
      h('img', { src: '/icon.svg', alt: '', width: 44, height: 44 }),
      h('h1', null, 'Log in to the cluster'),
      h(
        'p',
        null,
        'Use your account on ',
        h('code', null, session.bootstrap),
        '. Its permissions apply here.',
      ),
      field({
        label: 'Username',
        value: user,
        onInput: setUser,
        isRequired: true,
        autocomplete: 'username',
      }),
      field({
        label: 'Password',
        value: password,
        onInput: setPassword,
        type: 'password',
        isRequired: true,
        autocomplete: 'current-password',
      }),
      failure(error),
      h('button', { type: 'submit', class: 'main' }, 'Log in'),
    ),
  )
}

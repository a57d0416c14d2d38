// The log-in page: by password, or by single sign-on. People log in as users of the cluster, and
// have those users' rights.

import { h, type JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { ConsoleSession, SignOnFailure } from '../../session.ts'
import { type PageLocation, setQuery, withoutBase } from '../address.ts'
import { clusterSwitcher } from '../parts/cluster-switcher.ts'
import { field } from '../parts/dialog.ts'
import { failure, useTitle } from '../parts/elements.ts'
import { logIn, send } from '../server.ts'

export interface LogInProps {
  readonly session: ConsoleSession
  readonly page: PageLocation
  readonly onDone: (session: ConsoleSession) => void
}

const seeLog = 'The log of samsa console has the reason.'
const signOnFailures: Readonly<Record<SignOnFailure, string>> = {
  expired: 'The log-in took too long, or began in another tab or at another address. Try again.',
  denied: 'The identity provider has denied access.',
  provider: `The log-in at the identity provider has failed. ${seeLog}`,
  refused: `The cluster does not accept your token. ${seeLog}`,
  unreachable: `The cluster cannot be reached. ${seeLog}`,
  busy: 'Too many people are logging in. Try again in a minute.',
}

function signOnErrorIn(query: URLSearchParams): Error | undefined {
  const found = Object.entries(signOnFailures).find(([word]) => word === query.get('sign-on'))
  return found && new Error(found[1])
}

async function signOn(): Promise<void> {
  const path = withoutBase(location.pathname) + location.search
  location.assign((await send<{ url: string }>('/api/sign-on', { path })).url)
}

export function LogIn({ session, page, onDone }: LogInProps): JSX.Element {
  useTitle('Log in')
  const { hasSingleSignOn, clusters, bootstrap } = session
  const [user, setUser] = useState('')
  const [password, setPassword] = useState('')
  const [error, setError] = useState(() => signOnErrorIn(page.query))
  const [isBusy, setBusy] = useState(false)
  useEffect(() => {
    if (page.query.has('sign-on')) setQuery({ 'sign-on': null }, { replace: true })
  }, [page])
  const submit = (event: Event) => {
    event.preventDefault()
    // Two log-ins could leave the page with the token of one and the cookie of the other.
    if (isBusy) return
    setBusy(true)
    setError(undefined)
    const attempt = hasSingleSignOn ? signOn() : logIn(user, password).then(onDone)
    attempt.finally(() => setBusy(false)).catch(setError)
  }
  const fields = [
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
  ]
  return h(
    'main',
    { class: 'log-in' },
    h(
      'form',
      { onSubmit: submit },
      h('img', { src: '/icon.svg', alt: '', width: 44, height: 44 }),
      h('h1', null, `Log in to ${clusters?.current ?? 'the cluster'}`),
      clusterSwitcher(clusters, page),
      h(
        'p',
        null,
        'Use your account on ',
        h('code', null, bootstrap),
        '. Its permissions apply here.',
      ),
      ...(hasSingleSignOn ? [] : fields),
      failure(error),
      h(
        'button',
        { type: 'submit', class: 'main' },
        hasSingleSignOn ? 'Log in with single sign-on' : 'Log in',
      ),
    ),
  )
}

// AlterUserScramCredentials (key 51), version 0: sets and deletes the SCRAM credentials of users
// (KIP-554). The controller receives only keys derived from the salted passwords.
// Differs from Kafka: an empty salt is refused with UNACCEPTABLE_CREDENTIAL.

import type { AlterScramCredentialsResult } from '@samsa/controller/requests'
import { scramKeysOf, scramMechanismOf } from '../../../access/security/sasl/scram.ts'
import { mapInTimeSlices } from '../../../runtime/time-slices.ts'
import { callController, errorFields } from '../../shared/call-controller.ts'
import type { Handler, RequestOf } from './handler.ts'

/** The request has no timeout; this is Kafka's default.api.timeout.ms. */
const timeoutMs = 60_000

export const alterUserScramCredentials: Handler<'alterUserScramCredentials'> = async (
  request,
  services,
) => {
  const deletions = request.deletions.map(({ name, mechanism }) => ({ name, mechanism }))
  const upsertions = await mapInTimeSlices(request.upsertions, derived)
  const result = await callController(services, timeoutMs, () =>
    services.controller.alterScramCredentials({ deletions, upsertions }),
  )
  if (result.type === 'response') return { results: result.response.map(resultFields) }
  const users = new Set([...deletions, ...upsertions].map(({ name }) => name))
  return { results: [...users].map((user) => resultFields({ user, ...result.outcome })) }
}

type Upsertion = RequestOf<'alterUserScramCredentials'>['upsertions'][number]

function derived({ name, mechanism, iterations, salt, saltedPassword }: Upsertion) {
  const known = scramMechanismOf(mechanism)
  const none = Buffer.alloc(0)
  // The controller refuses unknown mechanisms.
  const keys =
    known === undefined
      ? { storedKey: none, serverKey: none }
      : scramKeysOf(known, Buffer.from(saltedPassword))
  return { name, mechanism, iterations, salt: Buffer.from(salt), ...keys }
}

function resultFields({ user, ...outcome }: AlterScramCredentialsResult) {
  return { user, ...errorFields(outcome) }
}

// Decides a request against the state: its reply, and the records that must be committed first.

import { SchemaError } from '@samsa/proto/schema/schema-error'
import { type Refusal, RegistryError, refuse } from '../errors.ts'
import { recordBytesMax } from '../limits.ts'
import type { OperationName, RequestOf } from '../types.ts'
import type { Call, Handlers } from './call.ts'
import { deletions } from './deletions.ts'
import { reads } from './reads.ts'
import type { Change } from './records.ts'
import { registrations } from './register.ts'
import { type RightsBasis, SubjectRights } from './rights.ts'
import { settings } from './settings.ts'

export type Reply =
  | { readonly answer: unknown; readonly isChange: boolean }
  | { readonly refusal: Refusal; readonly message: string }

export interface Decision {
  readonly reply: Reply
  readonly changes: readonly Change[]
}

export interface Basis extends Omit<Call, 'rights' | 'changes'>, RightsBasis {
  readonly bytesMax: number
}

const handlers: Handlers = { ...registrations, ...reads, ...deletions, ...settings }

export function isDeletion(name: OperationName): boolean {
  return name.startsWith('delete')
}

export async function decide<Name extends OperationName>(
  basis: Basis,
  name: Name,
  request: RequestOf<Name>,
): Promise<Decision> {
  const rights = new SubjectRights(basis)
  const changes: Change[] = []
  try {
    const response = await handlers[name]({ ...basis, rights, changes }, request)
    if (!isDeletion(name)) for (const change of changes) checkRoom(basis, change)
    return { reply: { answer: response, isChange: changes.length > 0 }, changes }
  } catch (error) {
    if (error instanceof RegistryError) return refused(error.refusal, error.message)
    if (!(error instanceof SchemaError)) throw error
    return refused('invalidSchema', `Invalid schema: ${error.message}`)
  }
}

function refused(refusal: Refusal, message: string): Decision {
  return { reply: { refusal, message }, changes: [] }
}

function checkRoom({ state, bytesMax }: Basis, { value }: Change): void {
  if (Buffer.byteLength(value ?? '') > recordBytesMax) {
    refuse('tooLarge', `A schema can have at most ${recordBytesMax} bytes.`)
  }
  if (state.sizeBytes < bytesMax) return
  refuse('tooLarge', 'The registry is full: delete schemas permanently, or give nodes more memory.')
}

// A record cannot be decoded or encoded with its schema. The message is shown to users unchanged.

import { ClientError } from '../client-error.ts'

export class SchemaError extends ClientError {
  override readonly name = 'SchemaError'
}

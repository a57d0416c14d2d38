// Errors that end a command, with its exit code: 1 for a failure, 2 for bad usage or configuration.
// The message is the line shown to the user.

import { ClientError, InputError } from '@samsa/kafka-client/client-error'

export class CommandError extends ClientError {
  override readonly name: string = 'CommandError'
  readonly exitCode: 1 | 2

  constructor(message: string, exitCode: 1 | 2 = 1, options?: ErrorOptions) {
    super(message, options)
    this.exitCode = exitCode
  }
}

export class UsageError extends CommandError {
  override readonly name = 'UsageError'

  constructor(message: string) {
    super(message, 2)
  }
}

/** Its message suggests the name that was meant, in place of the general hint for its cause. */
export class MistypedNameError extends CommandError {
  override readonly name = 'MistypedNameError'

  constructor(reason: string, suggestion: string, cause: Error) {
    super(`${reason}; did you mean '${suggestion}'?`, 1, { cause })
  }
}

/** The reader of the output has closed it (`samsa consume ... | head`); not a failure. */
export class OutputClosedError extends CommandError {
  override readonly name = 'OutputClosedError'
}

export function exitCodeOf(error: ClientError): 1 | 2 {
  if (error instanceof CommandError) return error.exitCode
  return error instanceof InputError ? 2 : 1
}

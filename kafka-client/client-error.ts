// Base class of this package's errors. The message is one line, shown to the user unchanged; any
// other thrown error is a bug.

export class ClientError extends Error {
  override readonly name: string = 'ClientError'
}

/** Invalid input, detected before anything is sent. */
export class InputError extends ClientError {
  override readonly name = 'InputError'
}

// Classifies disk errors by their system error code.

function codeOf(error: unknown): unknown {
  return error instanceof Error && 'code' in error ? error.code : undefined
}

export function isNotFound(error: unknown): boolean {
  return codeOf(error) === 'ENOENT'
}

/** A part of the path that should be a directory is a file. */
export function isNotDirectory(error: unknown): boolean {
  return codeOf(error) === 'ENOTDIR'
}

/** The disk is full, or the user's quota is used up. The only transient write error. */
export function isDiskFull(error: unknown): boolean {
  const code = codeOf(error)
  return code === 'ENOSPC' || code === 'EDQUOT'
}

/** A file's content differs from what was written. Affects only this file. */
export class FileDamagedError extends Error {
  override readonly name = 'FileDamagedError'
}

/** These particular bytes cannot be read: a device error, a bad checksum or a damaged file. */
export function isUnreadable(error: unknown): boolean {
  if (error instanceof FileDamagedError) return true
  const code = codeOf(error)
  return code === 'EIO' || code === 'EBADMSG' || code === 'EUCLEAN'
}

/** An error of the file system, as opposed to a bug or invalid data. */
export function isSystemError(error: unknown): boolean {
  const code = codeOf(error)
  return typeof code === 'string' && /^E(?!RR_)[A-Z0-9]+$/.test(code)
}

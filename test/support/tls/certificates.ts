// Paths of the test certificates; see make.sh beside this file.

import { fileURLToPath } from 'node:url'

export function certificatePath(
  name: 'ca' | 'ca2' | 'server' | 'server2' | 'server-rsa' | 'alice' | 'bob',
): string {
  return fileURLToPath(new URL(`${name}.pem`, import.meta.url))
}

/** A file that stores/make.sh has written. */
export function storePath(name: string): string {
  return fileURLToPath(new URL(`stores/${name}`, import.meta.url))
}

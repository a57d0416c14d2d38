// `Disk.makeFolderWith` by proto/native, in one task of the thread pool. Without that module it
// makes nothing.

import { constants } from 'node:os'
import { native } from '@samsa/proto/record/native'
import { temporarySuffix } from './atomic-file.ts'

export async function makeFolderWith(path: string, name: string, text: string): Promise<boolean> {
  const errno = await native.makeFolder?.(
    Buffer.from(path),
    Buffer.from(name),
    Buffer.from(name + temporarySuffix),
    Buffer.from(text),
  )
  if (errno === 0) return true
  if (errno === undefined || errno === constants.errno.EEXIST) return false
  const code = Object.entries(constants.errno).find(([, one]) => one === errno)?.[0] ?? `E${errno}`
  throw Object.assign(new Error(`${code}: ${path} could not be made with ${name}`), { code, path })
}

// Opens the store that the configs name. Only for a thread: the calls of a folder block.

import { closeToOthers } from '../../../disk/private-folder.ts'
import type { BucketAccess } from '../config.ts'
import { FolderStore } from './folder-store.ts'
import { s3Settings, withoutInstanceRole } from './s3/settings.ts'
import type { Store } from './store.ts'

/** Its listings have only the keys that pass `isListed`. */
export async function openStore(
  access: BucketAccess,
  isListed: (key: string) => boolean,
): Promise<Store> {
  const { location } = access
  if (location.kind === 'folder') {
    // A folder that cannot be reached fails each call, with the reason.
    closeToOthers(location.path)
    return new FolderStore(location.path, isListed)
  }
  // The variables of a thread are its own copy.
  if (!access.usesInstanceRole) Object.assign(process.env, withoutInstanceRole)
  const { S3Store } = await import('./s3/s3-store.ts')
  return new S3Store(s3Settings(access, location, process.env), undefined, isListed)
}

/** Where a store of S3 is, if the configs or the variables say so. */
export function addressOf(access: BucketAccess) {
  const { location } = access
  if (location.kind === 'folder') return null
  const { endpoint, region, isPathStyle } = s3Settings(access, location, process.env)
  // A reader's own region is a better guess than the default.
  return { endpoint, isPathStyle, region: endpoint === null ? access.region : region }
}

// The checksum that goes with an upload, and whether the server's response confirms it. Pure.

import { BucketError } from '../bucket.ts'
import { checksumOf } from '../envelope.ts'
import { type Checksum, type Client, digestOf } from './client.ts'
import { notS3 } from './errors.ts'

export function checksumFor(kind: 'crc32c' | 'md5', parts: readonly Buffer[]): Checksum {
  if (kind === 'md5') return { ContentMD5: digestOf('md5', parts).toString('base64') }
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(checksumOf(parts))
  return { ChecksumCRC32C: bytes.toString('base64') }
}

export function requireConfirmed(
  { ETag, ChecksumCRC32C }: Awaited<ReturnType<Client['put']>>,
  sent: Checksum,
  parts: readonly Buffer[],
): void {
  if (ETag === undefined) throw new BucketError(`the answer has no ETag: ${notS3}`)
  // No server repeats an MD5, and with encryption by the server the ETag is something else.
  if ('ContentMD5' in sent || ChecksumCRC32C === sent.ChecksumCRC32C) return
  if (ChecksumCRC32C === undefined && ETag.includes(digestOf('md5', parts).toString('hex'))) return
  throw new BucketError('the server did not confirm the CRC-32C: set samsa.bucket.checksum=md5')
}

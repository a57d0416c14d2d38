// Buckets and folders that last for one test.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { BucketThread } from '@samsa/broker/features/tiering/bucket/bucket-thread'
import type { BucketAccess } from '@samsa/broker/features/tiering/config'
import { bucketConfig } from '@samsa/broker/features/tiering/config'
import { onTestFinished } from 'vitest'
import { brokerWith } from '../broker-config.ts'

export function accessOf(configs: Record<string, string>): BucketAccess {
  const { bucket } = brokerWith(configs).of(bucketConfig)
  if (bucket === null) throw new Error('samsa.bucket is not set')
  return bucket
}

export function testFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-bucket-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

/** Its thread sees neither the variables nor the AWS profiles of this machine. */
export function testBucket(configs: Record<string, string>, env: Record<string, string> = {}) {
  const bucket = new BucketThread(accessOf(configs), { HOME: testFolder(), ...env })
  onTestFinished(() => bucket.close())
  return bucket
}

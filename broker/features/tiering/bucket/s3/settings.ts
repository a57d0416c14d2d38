// Where S3 is and who asks: the configs, completed from the AWS_ variables. Pure.

import type { BucketAccess } from '../../config.ts'
import { BucketError } from '../bucket.ts'

export type Variables = Readonly<Record<string, string | undefined>>
export type S3Settings = ReturnType<typeof s3Settings>

/**
 * The variables that keep the SDK from the instance's metadata service. A profile with
 * `credential_source` ignores the first, and fails at the second, which is no URL.
 */
export const withoutInstanceRole: Variables = {
  AWS_EC2_METADATA_DISABLED: 'true',
  AWS_EC2_METADATA_SERVICE_ENDPOINT: 'off',
}

export function s3Settings(
  access: BucketAccess,
  { name, prefix }: { readonly name: string; readonly prefix: string },
  env: Variables,
) {
  const { accessKeyId, secretAccessKey, caFile, checksum } = access
  const endpoint =
    access.endpoint ?? (env['AWS_ENDPOINT_URL_S3'] || env['AWS_ENDPOINT_URL'] || null)
  const url = URL.parse(endpoint ?? '')
  if (endpoint !== null && !/^https?:$/.test(url?.protocol ?? '')) {
    throw new BucketError('AWS_ENDPOINT_URL must be a URL, such as https://s3.example.com:9000')
  }
  const hasKeys = accessKeyId !== null && secretAccessKey !== null
  return {
    name,
    prefix,
    endpoint,
    region: access.region ?? (env['AWS_REGION'] || env['AWS_DEFAULT_REGION'] || 'us-east-1'),
    isPathStyle: access.isPathStyle ?? endpoint !== null,
    credentials: hasKeys ? { accessKeyId, secretAccessKey } : null,
    caFile,
    checksum,
    /** For messages: an origin has no password. */
    location: url === null ? access.url : `${access.url} at ${url.origin}`,
  }
}

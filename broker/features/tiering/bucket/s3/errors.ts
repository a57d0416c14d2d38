// What a failed request to S3 means: whether it is worth repeating, and what fixes it. Pure.

import { BucketError, type Defect } from '../bucket.ts'

/** The fields of errors of the SDK and of sockets. */
interface Failure extends Error {
  readonly code?: string
  readonly $metadata?: {
    readonly httpStatusCode?: number
    readonly clockSkewCorrected?: boolean
    readonly credentialsInvalidated?: boolean
  }
  readonly $response?: { readonly headers?: Readonly<Record<string, string>> }
}

export interface Purpose {
  /** Follows the word "cannot". */
  readonly what: string
  /** The action that a policy must allow. */
  readonly right: string
}

const quotedCharactersMax = 300
const transient = /^(?:RequestTimeout|IncompleteBody|OperationAborted|IDPCommunicationError)/
const throttled = /^(?:KMS\.)?Throttl/
/** Of a key of KMS that is disabled, deleted, or waits for its deletion. */
const unusableKey = /^KMS\.(?:Disabled|NotFound|KMSInvalidState|InvalidState|InvalidKeyUsage)/
const untrusted = /CERT|UNABLE_TO_VERIFY/
export const notS3 = 'check that samsa.bucket.endpoint names the S3 port of the server'

/** By the code of the error; the first that matches. */
const fixes: readonly (readonly [RegExp, string])[] = [
  [/^(?:NoSuchBucket|InvalidBucketName)$/, 'create the bucket, or correct samsa.bucket'],
  [/^InvalidAccessKeyId$/, 'correct samsa.bucket.access.key.id or AWS_ACCESS_KEY_ID'],
  [/^SignatureDoesNotMatch$/, 'correct samsa.bucket.secret.access.key or AWS_SECRET_ACCESS_KEY'],
  [
    /^CredentialsProviderError$/,
    'set samsa.bucket.access.key.id and samsa.bucket.secret.access.key, or AWS_ACCESS_KEY_ID and ' +
      'AWS_SECRET_ACCESS_KEY; check the role of the ServiceAccount; or on EC2 set ' +
      'samsa.bucket.instance.role.enable=true',
  ],
  [/Token|^IDP/, 'renew the credentials, or check that the role trusts this ServiceAccount'],
  [/^RequestTimeTooSkewed$/, "set this machine's clock"],
  [/^InvalidObjectState$/, 'restore the object, and remove the lifecycle rule that archives'],
  [throttled, 'turn on S3 Bucket Keys, or raise the request quota of KMS, if this lasts'],
  [unusableKey, "enable the KMS key, or correct the bucket's default encryption"],
  [/^SlowDown/, 'lower remote.log.manager.copy.max.bytes.per.second if this lasts'],
  [/StorageFull|QuotaExceeded/, 'give the bucket more space'],
  [/ALTNAME/, "use a host of the server's certificate in samsa.bucket.endpoint"],
  [/^CERT_HAS_EXPIRED$/, "renew the server's certificate"],
  [untrusted, "set samsa.bucket.ca.file to the authority of the server's certificate"],
  [/^EPROTO$|^ERR_SSL/, 'check whether samsa.bucket.endpoint needs http:// or https://'],
  [
    /^ENOTFOUND$|^EAI_/,
    'check DNS, samsa.bucket.endpoint, samsa.bucket.region and samsa.bucket.path.style.enable',
  ],
  [
    /^ECONN|^EPIPE$|UNREACH$|TIMEDOUT$|Timeout/,
    'check that the server runs, samsa.bucket.endpoint, and firewalls or network policies',
  ],
]

export class S3Error extends BucketError {
  /** S3's name of the error, or that of the system. */
  readonly code: string
  /** Null without a response. */
  readonly status: number | null
  readonly isTransient: boolean

  constructor(cause: unknown, { what, right }: Purpose, location: string) {
    const failure = cause as Failure
    const { httpStatusCode: status = null, ...notes } = failure.$metadata ?? {}
    const code = failure.code ?? failure.name
    const [line = ''] = failure.message.slice(0, quotedCharactersMax).split('\n')
    const isOwn = cause instanceof BucketError
    const text = `${status === null ? '' : `${status} `}${code}: ${line}`
    const reason = isOwn ? `: ${failure.message}` : ` (${text}): ${fixFor(failure, code, right)}`
    super(`cannot ${what} in ${location}${reason}`, { cause })
    this.code = code
    this.status = status
    const isRepaired = notes.clockSkewCorrected === true || notes.credentialsInvalidated === true
    this.isTransient = !isOwn && (isRepaired || isTransient(code, status))
  }

  /** What a failed read says about its object; null if nothing. */
  get defect(): Defect | null {
    if (this.code === 'InvalidObjectState') return 'archived'
    return unusableKey.test(this.code) ? 'key' : null
  }
}

function isTransient(code: string, status: number | null): boolean {
  if (status === null) return code !== 'CredentialsProviderError' && !untrusted.test(code)
  if (throttled.test(code)) return true
  // With 200, the body broke off.
  return [200, 408, 429, 500, 502, 503, 504].includes(status) || transient.test(code)
}

function fixFor({ message, $metadata, $response }: Failure, code: string, right: string): string {
  const status = $metadata?.httpStatusCode ?? 0
  const [, known] = fixes.find(([pattern]) => pattern.test(code)) ?? []
  if (known !== undefined) return known
  if (/Redirect$|^AuthorizationHeaderMalformed$|Location|Region/.test(code)) {
    const region = $response?.headers?.['x-amz-bucket-region'] ?? 'the region of the bucket'
    return `set samsa.bucket.region to ${region}`
  }
  if (/sts:AssumeRole/.test(message)) return 'let the role trust this ServiceAccount'
  if (/\bkms\b/i.test(`${code} ${message}`) && (status === 400 || status === 403)) {
    const usual = right.includes('Put') ? 'kms:GenerateDataKey' : 'kms:Decrypt'
    const lacked = /perform: (kms:\w+)/.exec(message)?.[1] ?? usual
    return `allow ${lacked} on the bucket's KMS key for these credentials, also in the key's policy`
  }
  if (status === 413) return 'raise the limit for bodies in the proxy before the server'
  if (status === 401 || status === 403) return `allow ${right} for these credentials`
  if (right === 's3:PutObject' && (status === 501 || /checksum|crc32|md5/i.test(message))) {
    return 'try the other value of samsa.bucket.checksum (crc32c or md5)'
  }
  if (status === 0) return 'check the samsa.bucket configs, the AWS_ variables and the AWS profile'
  return status >= 500 || status === 429 ? 'check the health of the server' : notS3
}

// Turns tieredStorage with Aiven's plug-in for S3 into spec.bucket. Keys are never carried over.

import { compact, type Fields, type PlainObject } from './fields.ts'

const plugIn = 'io.aiven.kafka.tieredstorage'

/** `config` has additions to spec.config. */
export function tieringOf(
  kafka: Fields,
  cluster: string,
): { bucket?: unknown; config?: PlainObject } {
  if (!kafka.has('tieredStorage')) return {}
  const configured = kafka.part('tieredStorage')
  const manager = configured.part('remoteStorageManager')
  const config = manager.part('config')
  const name = config.text('storage.s3.bucket.name')
  if (manager.text('className') !== `${plugIn}.RemoteStorageManager` || name === undefined) {
    configured.ignore()
    const fix = 'set spec.bucket, or the volumes must hold all records'
    configured.report('less safe', '', `only Aiven's plug-in for S3 is converted: ${fix}`)
    return {}
  }
  configured.take('type')
  manager.take('classPath')
  config.take('storage.backend.class')
  // Within the old prefix, to which the rights may be limited.
  const url = `s3://${name}/${config.text('key.prefix') ?? ''}samsa`
  const advice = `a KafkaMirror brings their records; when you delete them, spare ${url}`
  configured.report('note', '', `the plug-in's objects cannot be read: ${advice}`)
  const secretOf = (suffix: string, contents: string) => {
    const secretName = `${cluster}-${suffix}`
    config.report('note', '', `create the Secret ${secretName} with ${contents}`)
    return { secretName }
  }
  const keys = ['access.key.id', 'secret.access.key', 'credentials.file']
  const hasKeys = compact(config.copy(...keys.map((key) => `storage.aws.${key}`))) !== undefined
  if (!hasKeys) {
    const text = "set bucket.credentials, or let the role trust the new cluster's ServiceAccount"
    config.report('note', '', text)
  }
  const isEncrypted = config.text('encryption.enabled')?.trim().toLowerCase() === 'true'
  const bucket = compact({
    url,
    endpoint: config.text('storage.s3.endpoint.url'),
    region: config.text('storage.s3.region'),
    ...(hasKeys && {
      credentials: secretOf('bucket', 'AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY'),
    }),
    ...(isEncrypted && { encryption: secretOf('bucket-keys', 'keys: id = 32 bytes in base64') }),
  })
  const isPathStyle = config.text('storage.s3.path.style.access.enabled')
  return { bucket, config: { 'samsa.bucket.path.style.enable': isPathStyle } }
}

// MinIO on loopback, with static keys and one bucket: a real S3 server for tests.

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { CreateBucketCommand, ListBucketsCommand, S3Client } from '@aws-sdk/client-s3'
import { certificatePath } from '../tls/certificates.ts'
import { freePort } from './ports.ts'
import { ServerProcess } from './server-process.ts'
import { minioPath } from './target.ts'

const accessKeyId = 'testkey'
const secretAccessKey = 'testsecret123'
const region = 'us-east-1'

export class Minio {
  readonly bucket = 'samsa'
  readonly port: number
  readonly endpoint: string
  /** For looking at the bucket, or changing it, behind Samsa's back. */
  readonly client: S3Client
  readonly #folder = mkdtempSync(join(tmpdir(), 'samsa-minio-'))
  readonly #hasTls: boolean
  #process: ServerProcess | undefined

  /** `host`: another address of this machine, for pods; as in a URL. */
  static async start({ tls = false, host = '127.0.0.1' } = {}): Promise<Minio> {
    const minio = new Minio(host, await freePort(), tls)
    try {
      await minio.restart()
      await minio.client.send(new CreateBucketCommand({ Bucket: minio.bucket }))
      return minio
    } catch (error) {
      await minio.close()
      throw error
    }
  }

  private constructor(host: string, port: number, hasTls: boolean) {
    this.port = port
    this.endpoint = `${hasTls ? 'https' : 'http'}://${host}:${port}`
    this.#hasTls = hasTls
    this.client = new S3Client({
      endpoint: this.endpoint,
      region,
      credentials: { accessKeyId, secretAccessKey },
      forcePathStyle: true,
      defaultsMode: 'standard',
      requestChecksumCalculation: 'WHEN_REQUIRED',
      expectContinueHeader: false,
      requestHandler: { httpsAgent: { ca: readFileSync(certificatePath('ca')) } },
    })
    const certs = join(this.#folder, 'certs')
    mkdirSync(certs)
    if (!hasTls) return
    const both = readFileSync(certificatePath('server'), 'utf8')
    const at = both.indexOf('-----BEGIN CERTIFICATE')
    writeFileSync(join(certs, 'private.key'), both.slice(0, at))
    writeFileSync(join(certs, 'public.crt'), both.slice(at))
  }

  /** The broker configs for a prefix of the bucket. */
  configs(prefix = 'test'): Record<string, string> {
    return {
      'samsa.bucket': `s3://${this.bucket}/${prefix}`,
      'samsa.bucket.endpoint': this.endpoint,
      'samsa.bucket.region': region,
      'samsa.bucket.access.key.id': accessKeyId,
      'samsa.bucket.secret.access.key': secretAccessKey,
      ...(this.#hasTls && { 'samsa.bucket.ca.file': certificatePath('ca') }),
    }
  }

  /** Instead of `configs`, for a command that is only given s3://NAME/PREFIX. Without TLS. */
  get variables(): Record<string, string> {
    return {
      AWS_ENDPOINT_URL_S3: this.endpoint,
      AWS_REGION: region,
      AWS_PROFILE: '',
      AWS_ACCESS_KEY_ID: accessKeyId,
      AWS_SECRET_ACCESS_KEY: secretAccessKey,
      AWS_SESSION_TOKEN: '',
    }
  }

  /** With the same port and objects. */
  async restart(): Promise<void> {
    await this.stop()
    const path = (name: string) => join(this.#folder, name)
    const { host } = new URL(this.endpoint)
    const args = ['--address', host, '--certs-dir', path('certs'), path('data')]
    this.#process = new ServerProcess(minioPath, ['server', ...args], path('minio.log'), {
      HOME: this.#folder,
      MINIO_ROOT_USER: accessKeyId,
      MINIO_ROOT_PASSWORD: secretAccessKey,
      MINIO_UPDATE: 'off',
      MINIO_BROWSER: 'off',
      MINIO_CALLHOME_ENABLE: 'off',
    })
    const responses = () => this.client.send(new ListBucketsCommand()).then(Boolean, () => false)
    await this.#process.ready(responses, { what: 'the start of MinIO', timeoutMs: 120_000 })
  }

  /** Connections are refused until `restart`. */
  async stop(): Promise<void> {
    await this.#process?.kill9()
  }

  /** Requests hang until `resume`. */
  pause(): void {
    this.#process?.child.kill('SIGSTOP')
  }

  resume(): void {
    this.#process?.child.kill('SIGCONT')
  }

  async close(): Promise<void> {
    this.client.destroy()
    await this.stop()
    rmSync(this.#folder, { recursive: true, force: true })
  }
}

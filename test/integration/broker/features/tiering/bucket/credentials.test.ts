// Where the built thread takes its credentials from. S3, STS, the agent of Pod Identity and the
// instance's metadata service are all mocks on loopback, in every test.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { testBucket, testFolder } from '../../../../../support/bucket/access.ts'
import { failure, mockS3, type Response, tag } from '../../../../../support/bucket/mock-s3.ts'

const role = 'arn:aws:iam::123456789012:role/samsa'

/** They expire so soon that each request renews them first. */
function credentialsFor(id: string) {
  const Expiration = new Date(Date.now() + 45_000).toISOString()
  return { AccessKeyId: id, SecretAccessKey: 'hush', Token: 't', SessionToken: 't', Expiration }
}

/** Names each key after the token that asked for it. */
const issue: Response = (response, { url, body, headers }) => {
  if (url.pathname !== '/') {
    const isLast = /\/(?:agent|name)$/.test(url.pathname)
    const credentials = credentialsFor(headers.authorization ?? 'instance')
    return response.end(isLast ? JSON.stringify(credentials) : 'name')
  }
  const token = new URLSearchParams(body).get('WebIdentityToken') ?? ''
  const fields = Object.entries(credentialsFor(token)).map(([name, value]) => tag(name, value))
  const result = tag('AssumeRoleWithWebIdentityResult', tag('Credentials', ...fields))
  return response.end(tag('AssumeRoleWithWebIdentityResponse', result))
}

async function stage() {
  const s3 = await mockS3([failure(404, 'NoSuchKey')])
  const issuer = await mockS3([issue])
  const mocks = {
    AWS_ENDPOINT_URL: s3.endpoint,
    AWS_ENDPOINT_URL_STS: issuer.endpoint,
    AWS_EC2_METADATA_SERVICE_ENDPOINT: issuer.endpoint,
  }
  /** Returns a function that makes a request, and tells the key that signed it. */
  const open = (env: Record<string, string>, configs: Record<string, string> = {}) => {
    const bucket = testBucket({ 'samsa.bucket': 's3://name/p', ...configs }, { ...mocks, ...env })
    return async () => {
      expect(await bucket.get('a')).toBeNull()
      return /Credential=(\w+)/.exec(s3.seen.at(-1)?.headers.authorization ?? '')?.[1]
    }
  }
  return { s3, issuer, open, file: join(testFolder(), 'file') }
}

it('takes the AWS_ variables, unless there are configs', async () => {
  const { s3, open } = await stage()
  const env = { AWS_ACCESS_KEY_ID: 'variable', AWS_SECRET_ACCESS_KEY: 'x', AWS_REGION: 'eu-west-1' }
  expect(await open(env)()).toBe('variable')
  expect(s3.seen[0]?.headers.authorization).toContain('/eu-west-1/s3/')
  expect(await open(env, s3.configs)()).toBe('id')
})

it.each(['IRSA', 'Pod Identity'])('follows the rotating token file of %s', async (kind) => {
  const { issuer, open, file } = await stage()
  const ofPod = {
    AWS_CONTAINER_CREDENTIALS_FULL_URI: `${issuer.endpoint}/agent`,
    AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: file,
  }
  const ofIrsa = { AWS_ROLE_ARN: role, AWS_WEB_IDENTITY_TOKEN_FILE: file }
  const signer = open(kind === 'IRSA' ? ofIrsa : ofPod)
  for (const token of ['first', 'second', 'third']) {
    writeFileSync(file, token)
    expect(await signer()).toBe(token)
  }
})

it("asks for the instance's role only if a config allows it", async () => {
  const { issuer, open, file } = await stage()
  await expect(open({})()).rejects.toThrow('samsa.bucket.instance.role.enable=true')
  writeFileSync(file, `[default]\nrole_arn=${role}\ncredential_source=Ec2InstanceMetadata\n`)
  await expect(open({ AWS_CONFIG_FILE: file })()).rejects.toThrow(/ERR_INVALID_URL.*AWS profile/)
  expect(issuer.seen).toHaveLength(0)
  const signer = open({}, { 'samsa.bucket.instance.role.enable': 'true' })
  // The SDK waits only a second for that service.
  await expect.poll(signer, { timeout: 30_000 }).toBe('instance')
}, 90_000)

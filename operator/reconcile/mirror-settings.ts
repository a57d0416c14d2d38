// The settings of a KafkaMirror, with the contents of the Secrets that it names.

import { createHash } from 'node:crypto'
import { pemText, trustOf } from '@samsa/base/text'
import { mirrorLogIn } from '@samsa/kafka-client/mirror/access'
import type { MirrorSettings } from '@samsa/kafka-client/mirror/requests'
import type { KubeClient } from '../kube/client.ts'
import { kinds, type Secret } from '../kube/objects.ts'
import type { KafkaMirror } from '../resources/kafka-mirror.ts'

export class SecretMissingError extends Error {
  override readonly name = 'SecretMissingError'
}

export class InvalidLogInError extends Error {
  override readonly name = 'InvalidLogInError'
}

interface SecretKey {
  readonly name: string
  readonly key: string
}

const mechanisms = {
  'scram-sha-512': 'SCRAM-SHA-512',
  'scram-sha-256': 'SCRAM-SHA-256',
  plain: 'PLAIN',
} as const

/** The hash has the Secrets' versions and not their contents, as it is shown in the status. */
export async function settingsOf(
  client: KubeClient,
  { metadata, spec }: KafkaMirror,
  signal: AbortSignal,
): Promise<{ settings: MirrorSettings; hash: string }> {
  const { promote: _, ...applied } = spec
  const hash = createHash('sha256').update(JSON.stringify(applied))
  const read = async ({ name, key }: SecretKey) => {
    const secret = await client.get<Secret>(kinds.secret, metadata.namespace, name, signal)
    const [, value] = Object.entries(secret?.data ?? {}).find(([one]) => one === key) ?? []
    if (!value) throw new SecretMissingError(`there is no Secret ${name} with the key ${key}`)
    hash.update(` ${secret?.metadata.resourceVersion}`)
    return Buffer.from(value, 'base64')
  }
  const pem = async (where: SecretKey) => pemText(await read(where))
  const { bootstrapServers, tls: provided, authentication: user, oauth } = spec.source
  const tls = provided && {
    ...(provided.trusted && trustOf(await pem(provided.trusted))),
    ...(provided.certificate && { cert: await pem(provided.certificate) }),
    ...(provided.key && { key: await pem(provided.key) }),
  }
  const logIn = user && {
    mechanism: mechanisms[user.type],
    username: user.username,
    password: (await read(user.password)).toString(),
    isToken: false,
  }
  const bearer =
    oauth &&
    checkedLogIn(
      {
        url: oauth.tokenEndpointUri,
        clientId: oauth.clientId,
        clientSecret: (await read(oauth.clientSecret)).toString(),
        scope: oauth.scope ?? null,
        tls: oauth.trusted ? trustOf(await pem(oauth.trusted)) : {},
      },
      oauth.extensions ?? [],
    )
  const settings = {
    name: metadata.name,
    source: bootstrapServers,
    security: { tls: tls ?? null, logIn: logIn ?? bearer ?? null },
    pattern: spec.topics,
    bytesPerSecond: spec.throttleBytesPerSecond ?? 0,
    followsRights: spec.rights,
  }
  return { settings, hash: hash.digest('hex').slice(0, 32) }
}

function checkedLogIn(...provided: Parameters<typeof mirrorLogIn>) {
  try {
    return mirrorLogIn(...provided)
  } catch (cause) {
    throw new InvalidLogInError(`spec.source.oauth: ${(cause as Error).message}`, { cause })
  }
}

// Access keys in the metadata.

import { hashOfSecretKey } from '@samsa/controller/access-keys'
import { setPasswordHash } from '@samsa/controller/scram-credentials'
import { expect, it } from 'vitest'
import { TopologyCluster } from '../../support/messaging/topology-cluster.ts'

function set({ image }: TopologyCluster, name: string, secretKey: string, salt = 'salt') {
  const hash = hashOfSecretKey(secretKey, Buffer.from(salt))
  return setPasswordHash(image, { name, hash })
}

it.each([
  ['no name', '', 'secret'],
  ['a long name', 'a'.repeat(256), 'secret'],
  ['no secret key', 'ann', ''],
  ['a secret key that signs like the empty one', 'ann', '\0'],
  ['a long secret key', 'ann', 'ä'.repeat(513)],
  ['no salt', 'ann', 'secret', ''],
])('refuses an access key with %s', (_, name, secretKey, salt?: string) => {
  const { response } = set(new TopologyCluster(), name, secretKey, salt)
  expect(response.error).toBe('UNACCEPTABLE_CREDENTIAL')
})

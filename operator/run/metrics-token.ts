// The token for the operator's own metrics, in a Secret that the chart leaves empty: a chart cannot
// make a random value that is the same each time it is rendered.

import type { KubeClient } from '../kube/client.ts'
import { isConflict } from '../kube/errors.ts'
import { kinds, type Secret } from '../kube/objects.ts'
import { decoded, encoded } from '../pki/authority.ts'
import { randomSecret } from '../pki/password.ts'

/** Creates the token if the Secret has none. */
export async function metricsToken(
  client: KubeClient,
  namespace: string,
  name: string,
): Promise<string> {
  const secret = await client.get<Secret>(kinds.secret, namespace, name)
  if (secret === null) throw new Error(`there is no Secret ${name} in namespace ${namespace}`)
  const { token } = decoded(secret.data)
  if (token !== undefined) return token
  const created = randomSecret()
  const { resourceVersion } = secret.metadata
  try {
    const patch = { metadata: { resourceVersion }, data: encoded({ token: created }) }
    await client.merge(kinds.secret, secret, patch)
    return created
  } catch (error) {
    if (!isConflict(error)) throw error
    // Another replica was first.
    return metricsToken(client, namespace, name)
  }
}

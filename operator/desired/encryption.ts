// Encryption at rest: mounts the Secret with the keys. Pure. Nodes use keys that are added to it
// without a restart.

import type { KafkaCluster } from '../resources/kafka-cluster.ts'

const dir = '/etc/samsa-encryption'
const keysFile = 'keys'

export function encryptionSettings({ spec }: KafkaCluster): [string, string][] {
  const { encryption } = spec
  if (encryption === undefined) return []
  return [
    // The key file is set even if encryption is disabled: existing records must stay readable.
    ['samsa.log.encryption.enable', String(encryption.enabled)],
    ['samsa.log.encryption.key.file', `${dir}/${keysFile}`],
  ]
}

/** Volumes of a pod; it starts once the Secret exists. */
export function encryptionVolumes({ spec }: KafkaCluster) {
  if (spec.encryption === undefined) return { volumes: [], mounts: [] }
  const { secretName } = spec.encryption
  const items = [{ key: keysFile, path: keysFile }]
  return {
    volumes: [{ name: 'encryption', secret: { secretName, items, defaultMode: 0o440 } }],
    mounts: [{ name: 'encryption', mountPath: dir, readOnly: true }],
  }
}

// Users with an access key, whose password is also the secret key of RocketMQ's clients. Only Samsa
// has them. Unlike a SCRAM password, the secret key itself travels to the brokers.

import {
  type ImportAccessKey,
  type ImportedAccessKey,
  importAccessKeyName,
  listAccessKeysName,
  type SetAccessKey,
  setAccessKeyName,
} from '@samsa/proto/kafka/access-keys'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Cluster } from '../cluster.ts'
import { IncompatibleError, throwIfError } from '../errors.ts'

/** Replaces all passwords of the user. */
export async function setAccessKey(cluster: Cluster, key: SetAccessKey): Promise<void> {
  await sendKey(cluster, setAccessKeyName, key)
}

export async function importAccessKey(
  cluster: Cluster,
  key: ImportAccessKey,
): Promise<ImportedAccessKey> {
  return JSON.parse(String(await sendKey(cluster, importAccessKeyName, key)))
}

/** The names of the users. Empty for a cluster that cannot have any. */
export async function listAccessKeys(cluster: Cluster): Promise<Set<string>> {
  const body = await operate(cluster, listAccessKeysName, null, 'access keys')
  return new Set(body === null ? [] : JSON.parse(String(body)))
}

async function sendKey(cluster: Cluster, name: string, key: SetAccessKey): Promise<Buffer> {
  const body = await operate(cluster, name, key, `user ${key.user}`)
  if (body !== null) return body
  throw new IncompatibleError('this cluster has no access keys: it needs a newer Samsa')
}

/** Null if the broker lacks the operation. */
function operate(cluster: Cluster, name: string, request: object | null, subject: string) {
  return cluster.retrying(async () => {
    const { samsaOperation: reply } = await cluster.toController('describeCluster', {
      includeClusterAuthorizedOperations: false,
      samsaOperation: { name, body: Buffer.from(JSON.stringify(request)) },
    })
    if (reply === null || reply.errorCode === errorCodes.UNSUPPORTED_VERSION) return null
    throwIfError(reply.errorCode, subject, reply.errorMessage)
    return reply.body
  })
}

// Step: the web console, if the spec has one: its user in the cluster, a Secret, a NetworkPolicy
// and a Deployment; access.ts creates its Service with the others. The Secret is created right
// after the user and deleted last, so its presence shows that cleanup is not finished.

import { formatProperties } from '@samsa/broker/config/properties'
import { reconcileRights } from '../cluster/reconcile-rights.ts'
import {
  configFile,
  consoleDeployment,
  consoleListener,
  consoleName,
  consoleSettings,
  consoleUrl,
  consoleUser,
  passwordKey,
} from '../desired/console.ts'
import { type SecretKey, secretKeysOf, serviceConfig } from '../desired/console-services.ts'
import { mechanismOf } from '../desired/listener-security.ts'
import { consolePort, isOwnedBy, type Listener, ownedMetadata } from '../desired/names.ts'
import { consolePolicy } from '../desired/network-policies.ts'
import { isUnavailable, KubeError } from '../kube/errors.ts'
import { type Deployment, kinds, type Secret } from '../kube/objects.ts'
import { decoded, encoded } from '../pki/authority.ts'
import { digestOf, randomSecret, scramCredential } from '../pki/password.ts'
import { bad, type Finding, good } from '../status/conditions.ts'
import { reconcilePolicy } from './network-policies.ts'
import { applyOwn, conflictRequeueMs, conflictText, isOwn, nameTaken } from './own-objects.ts'
import { reconcileConsoleAccount } from './service-account.ts'
import type { Pass, Step, StepResult } from './step.ts'

/** Annotation of the console's Secret: a digest of the password last sent to the brokers. */
const appliedAnnotation = 'samsa.io/applied'
const requeueAfterMs = 5_000

/** Rights for the charts only; reading records and all changes use the logged-in user's rights. */
const rights = [
  ['cluster', 'kafka-cluster', 'Describe'],
  ['topic', '*', 'Describe'],
  ['topic', '*', 'DescribeConfigs'],
  ['group', '*', 'Describe'],
] as const

export const webConsole: Step = {
  condition: 'ConsoleReady',
  async run(pass) {
    const { cluster, client, signal } = pass
    const { namespace } = cluster.metadata
    const name = consoleName(cluster)
    const present = await client.get<Secret>(kinds.secret, namespace, name, signal)
    if (cluster.spec.console === undefined) return takeAway(pass, present)
    if (present !== null && !isOwn(cluster, present)) {
      const finding = bad(nameTaken, conflictText(cluster, kinds.secret, present))
      return { finding, requeueAfterMs: conflictRequeueMs }
    }
    const listener = consoleListener(cluster)
    if (listener === null) {
      const types = cluster.spec.console.oidc ? 'oauth' : 'scram-sha-512, scram-sha-256 or none'
      const text = `no listener has authentication ${types}, and no proxyProtocol`
      return { finding: bad('NoListener', text), requeueAfterMs: null }
    }
    const trusted = await trustedOf(pass, listener)
    if (trusted === undefined) {
      return {
        finding: bad('NoAuthority', 'the CA of the brokers does not exist yet'),
        requeueAfterMs,
      }
    }
    const secrets = await readSecrets(pass)
    if ('missing' in secrets) {
      const text = `there is no Secret ${secrets.missing.name} with the key ${secrets.missing.key}`
      return { finding: bad('SecretMissing', text), requeueAfterMs }
    }
    const user = await reconcileUser(pass, listener, present)
    if (user === null) {
      return { finding: bad('ClusterUnreachable', pass.adminProblem ?? ''), requeueAfterMs }
    }
    const { password } = user
    const settings = consoleSettings({ listener, trusted, password })
    const dataWith = (part: keyof ReadSecret) => {
      const services = serviceConfig(cluster, listener, (where) => secrets.get(where)?.[part] ?? '')
      return {
        [configFile]: formatProperties([...settings, ...services.settings]),
        ...services.files,
        ...(password !== null && { [passwordKey]: password }),
      }
    }
    const data = dataWith('value')
    const metadata = ownedMetadata(cluster, name)
    const annotations = user.applied === null ? {} : { [appliedAnnotation]: user.applied }
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { ...metadata, annotations } }
    await client.apply(kinds.secret, { ...secret, data: encoded(data) } as Secret, signal)
    // Readers of the Deployment see the digest, so it has the versions of the user's Secrets.
    return reconcilePods(pass, listener, digestOf(JSON.stringify(dataWith('version'))))
  },
}

interface ReadSecret {
  readonly value: string
  readonly version: string
}

/** The values of the Secrets that `spec.console` names. */
async function readSecrets({ cluster, client, signal }: Pass) {
  const found = new Map<SecretKey, ReadSecret>()
  const { namespace } = cluster.metadata
  for (const where of secretKeysOf(cluster)) {
    const secret = await client.get<Secret>(kinds.secret, namespace, where.name, signal)
    const [, value] = Object.entries(decoded(secret?.data)).find(([key]) => key === where.key) ?? []
    if (!value) return { missing: where }
    const version = `${where.name} ${where.key} ${secret?.metadata.resourceVersion}`
    found.set(where, { value, version })
  }
  return found
}

/** The authority to trust; undefined if not known yet, null if none has to be configured. */
async function trustedOf(
  { cluster, client, signal }: Pass,
  { tls, certificate }: Listener,
): Promise<string | null | undefined> {
  if (!tls) return null
  const { name, namespace } = cluster.metadata
  const read = async (secret: string) => {
    const found = await client.get<Secret>(kinds.secret, namespace, secret, signal)
    return found === null ? undefined : decoded(found.data)
  }
  const provided = certificate === undefined ? undefined : await read(certificate.secretName)
  if (provided !== undefined && provided['ca.crt'] === undefined) return null
  return (await read(`${name}-cluster-ca-cert`))?.['ca.crt']
}

interface User {
  /** Null if the listener has no log-in. */
  readonly password: string | null
  readonly applied: string | null
}

/** Creates, updates or removes the console's user. Null if that must wait for the brokers. */
async function reconcileUser(
  pass: Pass,
  listener: Listener,
  present: Secret | null,
): Promise<User | null> {
  const { cluster, live, admin, signal } = pass
  const mechanism = mechanismOf(listener)
  const known = present?.metadata.annotations?.[appliedAnnotation]
  if (mechanism === null) {
    if (known !== undefined && !(await dropUser(pass))) return null
    return { password: null, applied: null }
  }
  const password = decoded(present?.data)[passwordKey] ?? randomSecret()
  const applied = digestOf(cluster.metadata.uid, mechanism, password)
  const isKnown = known === applied
  if (live === null) return isKnown ? { password, applied } : null
  const mechanisms = await admin.scramOf(consoleUser, signal)
  const remove = mechanisms.filter((one) => one !== mechanism)
  if (!isKnown || !mechanisms.includes(mechanism) || remove.length > 0) {
    const set = [await scramCredential(mechanism, password)]
    await admin.alterScram(consoleUser, { set, remove }, signal)
  }
  const acls = rights.map(([resourceType, resourceName, operation]) => ({
    resourceType,
    resourceName,
    operation,
    patternType: 'literal' as const,
    principal: `User:${consoleUser}`,
    host: '*',
    permission: 'allow' as const,
  }))
  const hasAuthorizer = cluster.spec.authorization !== undefined
  const desired = { acls: hasAuthorizer ? acls : null, quotas: {} }
  await reconcileRights(admin, consoleUser, desired, signal)
  return { password, applied }
}

/** Removes the console's user. False if the brokers are unreachable. */
async function dropUser({ cluster, live, admin, signal }: Pass): Promise<boolean> {
  if (live === null) return false
  const remove = await admin.scramOf(consoleUser, signal)
  if (remove.length > 0) await admin.alterScram(consoleUser, { set: [], remove }, signal)
  const hasAuthorizer = cluster.spec.authorization !== undefined
  await reconcileRights(admin, consoleUser, { acls: hasAuthorizer ? [] : null, quotas: {} }, signal)
  return true
}

async function reconcilePods(pass: Pass, listener: Listener, digest: string): Promise<StepResult> {
  const { cluster, image } = pass
  const nameConflicts: string[] = []
  const account = await reconcileConsoleAccount(pass, nameConflicts)
  const refusal = await reconcilePolicy(pass, consolePolicy(cluster, listener), nameConflicts)
  const status = { console: { url: consoleUrl(cluster, listener) } }
  if (refusal !== null)
    return { finding: bad('Refused', refusal), requeueAfterMs: conflictRequeueMs, status }
  let finding: Finding | null = null
  if (account !== null) {
    const desired = consoleDeployment({ cluster, listener, image, account, digest })
    try {
      const created = await applyOwn<Deployment>(pass, kinds.deployment, desired, nameConflicts)
      if (created !== null)
        finding = findingOf(created, cluster.metadata.namespace, status.console.url)
    } catch (error) {
      if (!(error instanceof KubeError) || isUnavailable(error)) throw error
      const text = `Deployment ${desired.metadata.name} is refused: ${error.message}`
      return { finding: bad('Refused', text), requeueAfterMs: conflictRequeueMs, status }
    }
  }
  if (finding === null || nameConflicts.length > 0) {
    return {
      finding: bad(nameTaken, nameConflicts.join('; ')),
      requeueAfterMs: conflictRequeueMs,
      status,
    }
  }
  return { finding, requeueAfterMs: null, status }
}

/** The Deployment's state as a finding; changes are watched, so no polling is needed. */
function findingOf({ metadata, spec, status }: Deployment, namespace: string, url: string) {
  const { name, generation = 0 } = metadata
  const desired = spec?.replicas ?? 1
  const { replicas = 0, updatedReplicas = 0, availableReplicas = 0 } = status ?? {}
  const isSeen = (status?.observedGeneration ?? 0) >= generation
  // No pods with the previous configuration remain.
  const isUpdated = updatedReplicas >= desired && replicas <= updatedReplicas
  if (isSeen && isUpdated && availableReplicas >= desired) {
    if (!url.includes('127.0.0.1')) return good('ConsoleReady', url)
    const forward = `kubectl -n ${namespace} port-forward service/${name} ${consolePort}`
    return good('ConsoleReady', `${url} after ${forward}`)
  }
  const why = status?.conditions?.find(
    (one) =>
      (one.type === 'ReplicaFailure' && one.status === 'True') ||
      (one.type === 'Progressing' && one.status === 'False'),
  )?.message
  const count = `${Math.min(updatedReplicas, availableReplicas)} of ${desired} pods are ready`
  return bad('ConsoleNotReady', `${name}: ${count}${why === undefined ? '' : `: ${why}`}`)
}

async function takeAway(pass: Pass, secret: Secret | null): Promise<StepResult> {
  const { cluster, client, signal } = pass
  const finding = good('NotAskedFor')
  if (secret === null || !isOwnedBy(cluster, secret)) return { finding, requeueAfterMs: null }
  const { namespace, name } = secret.metadata
  for (const kind of [kinds.deployment, kinds.networkPolicy, kinds.serviceAccount]) {
    const present = await client.get(kind, namespace, name, signal)
    if (present !== null && isOwnedBy(cluster, present)) {
      await client.delete(kind, present, {}, signal)
    }
  }
  // Keep the Secret until the user is removed from the brokers: it marks the pending cleanup.
  if (!(await dropUser(pass))) return { finding, requeueAfterMs }
  await client.delete(kinds.secret, secret, {}, signal)
  return { finding, requeueAfterMs: null }
}

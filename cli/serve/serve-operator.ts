// Runs the Kubernetes operator in this process until it is stopped.

import { randomUUID } from 'node:crypto'
import { hostname } from 'node:os'
import type { NodeImage } from '@samsa/operator/desired/image'
import { KubeClient } from '@samsa/operator/kube/client'
import { inClusterAccess } from '@samsa/operator/kube/in-cluster'
import type { KubeAccess } from '@samsa/operator/kube/kube-config'
import { NodeTransport } from '@samsa/operator/kube/node-transport'
import { Admins } from '@samsa/operator/run/admins'
import { metricsToken } from '@samsa/operator/run/metrics-token'
import { requestTimeoutMs, startOperator } from '@samsa/operator/run/operator'
import { systemTimers } from '@samsa/operator/system-timers'
import { type Io, write } from '../command/io.ts'
import { openLogger } from './logger.ts'
import { openOperatorGate } from './operator-gate.ts'

export interface OperatorSettings {
  readonly namespaces: readonly string[]
  readonly image: string
  readonly imagePullPolicy: NodeImage['pullPolicy']
  readonly imagePullSecret: readonly string[]
  readonly assignedUserIds: boolean
  readonly clusterDomain: string
  readonly leaseName: string
  /** Defaults to the pod's namespace. */
  readonly leaseNamespace: string | undefined
  readonly httpHost: string
  readonly httpPort: number
  readonly metricsTokenFile: string | undefined
  readonly metricsTokenSecret: string | undefined
  readonly logLevel: string
}

/** How long the other replicas wait before they replace a silent leader. */
const leaseDurationMs = 15_000
const leaseRenewMs = 2_000

export async function serveOperator(settings: OperatorSettings, io: Io): Promise<void> {
  const instance = `${hostname()}_${randomUUID().slice(0, 8)}`
  const { logger, flush } = openLogger(settings.logLevel, { operator: instance })
  const { endpoint, namespace } = await kubeAccess()
  const transport = new NodeTransport(endpoint)
  const client = new KubeClient({ transport, timeoutMs: requestTimeoutMs })
  const admins = new Admins({ client, wallMs: Date.now })
  try {
    const { httpHost, metricsTokenFile, metricsTokenSecret, leaseNamespace = namespace } = settings
    const readSecret = async (name: string) =>
      Buffer.from(await metricsToken(client, leaseNamespace, name))
    const gate = await openOperatorGate({
      httpHost,
      tokenFile: metricsTokenSecret ?? metricsTokenFile,
      ...(metricsTokenSecret !== undefined && { read: readSecret }),
      logger,
    })
    const operator = await startOperator({
      transport,
      namespaces: settings.namespaces,
      image: {
        name: settings.image,
        pullPolicy: settings.imagePullPolicy,
        pullSecrets: settings.imagePullSecret,
        hasAssignedUser: settings.assignedUserIds,
      },
      clusterDomain: settings.clusterDomain,
      instance,
      lease: {
        namespace: leaseNamespace,
        name: settings.leaseName,
        durationMs: leaseDurationMs,
        renewMs: leaseRenewMs,
      },
      http: { host: settings.httpHost, port: settings.httpPort, gate },
      adminOf: (cluster) => admins.of(cluster),
      onGone: (uid) => admins.forget(uid),
      log: logger,
      timers: systemTimers,
      wallMs: Date.now,
      random: Math.random,
    })
    try {
      await write(
        io.stdout,
        `samsa ready operator http=${settings.httpHost}:${operator.httpPort}\n`,
      )
      await aborted(io.signal)
      logger.info({}, 'stopping')
    } finally {
      await operator.close()
    }
    logger.info({}, 'stopped')
  } finally {
    admins.close()
    flush()
  }
}

async function kubeAccess(): Promise<KubeAccess> {
  const own = inClusterAccess({ nowMs: () => performance.now() })
  if (own !== null) return own
  const { kubeAccess: byConfig } = await import('@samsa/operator/kube/kube-config')
  return byConfig()
}

function aborted(signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve()
  return new Promise((resolve) => {
    signal.addEventListener('abort', () => resolve(), { once: true })
  })
}

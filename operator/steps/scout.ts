// A scout is a pod that exists only to ask the scheduler whether a node's pod could run on a
// machine that has no pod of its cluster with the same role. The operator may read neither machines
// nor volumes, and only the scheduler knows all of its rules.

import { delay } from '@samsa/base/timers'
import { isOwnedBy, labelKeys } from '../desired/names.ts'
import { containerName, sameHostTerm } from '../desired/pods.ts'
import { restrictedContainer } from '../desired/security-context.ts'
import { merged } from '../desired/template.ts'
import { isRefusal } from '../kube/errors.ts'
import { kinds, type Pod, type VolumeClaim } from '../kube/objects.ts'
import { isUnschedulable, viewOf } from '../observe/pods.ts'
import type { Answer } from './machines.ts'
import type { Pass } from './step.ts'

/** Without the pod's priority, so that a scout preempts nothing that an ordinary pod would not. */
const copiedFields: readonly string[] = [
  'affinity',
  'imagePullSecrets',
  'nodeSelector',
  'runtimeClassName',
  'schedulerName',
  'securityContext',
  'serviceAccountName',
  'tolerations',
]

/** The scheduler usually answers at once, so that autoscalers of machines never see the scout. */
const answer = { everyMs: 50, withinMs: 2_000 }

export async function askScheduler(pass: Pass, pod: Pod): Promise<Omit<Answer, 'atMs'>> {
  const { cluster, claims, client, signal } = pass
  const scout = scoutOf(cluster.metadata.name, pod, claims)
  const { namespace, name } = scout.metadata
  const read = () => client.get<Pod>(kinds.pod, namespace, name, signal)
  const remove = (one: Pod) => client.delete(kinds.pod, one, { gracePeriodSeconds: 0 }, signal)
  const left = await read()
  if (left !== null && isOwnedBy(pod, left)) await remove(left)
  let created: Pod
  try {
    created = await client.create<Pod>(kinds.pod, scout, signal)
  } catch (error) {
    if (!isRefusal(error)) throw error
    return { kind: 'unknown', text: error.message }
  }
  try {
    for (let waitedMs = 0; waitedMs < answer.withinMs; waitedMs += answer.everyMs) {
      const now = await read()
      if (now?.spec?.nodeName) return { kind: 'free', text: now.spec.nodeName }
      if (now !== null && isUnschedulable(now)) {
        return {
          kind: 'none',
          text: viewOf(now).detail?.replace(/ (no new claims|preemption:).*/s, '') ?? '',
        }
      }
      await delay(answer.everyMs, signal)
    }
    return { kind: 'unknown', text: `the scheduler has not answered for ${name}` }
  } finally {
    await remove(created)
  }
}

/** A broker and a controller share no data. A pod with both roles shares some with any other. */
function onlyRoleOf({ metadata: { labels = {} } }: Pod): Record<string, string> {
  if (labels[labelKeys.isController] === 'false') return { [labelKeys.isBroker]: 'true' }
  return labels[labelKeys.isBroker] === 'false' ? { [labelKeys.isController]: 'true' } : {}
}

function scoutOf(clusterName: string, pod: Pod, claims: readonly VolumeClaim[]): Pod {
  const { name, namespace = '', uid = '' } = pod.metadata
  const { containers, volumes = [], affinity } = pod.spec ?? {}
  const { image, resources } = containers?.find((one) => one.name === containerName) ?? {}
  // The scheduler would refuse any second pod with such a claim.
  const sharable = claims
    .filter(({ spec }) => !spec?.accessModes?.includes('ReadWriteOncePod'))
    .map(({ metadata }) => metadata.name)
  const terms = affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []
  const alike = sameHostTerm(clusterName, onlyRoleOf(pod))
  const copied = Object.entries(pod.spec ?? {}).filter(([key]) => copiedFields.includes(key))
  const spec = merged(Object.fromEntries(copied), {
    affinity: {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [...terms, alike],
      },
    },
    restartPolicy: 'Never',
    automountServiceAccountToken: false,
    // They bind the scout to the machines that can reach them. No container mounts them.
    volumes: volumes.filter((one) => sharable.includes(one.persistentVolumeClaim?.claimName ?? '')),
    containers: [
      {
        name: 'scout',
        image,
        args: ['--version'],
        resources,
        securityContext: restrictedContainer,
      },
    ],
  }) as NonNullable<Pod['spec']>
  const { apiVersion, kind } = kinds.pod
  // A scout that a killed operator leaves behind goes with the pod, and so holds no claim or quota.
  const ownerReferences = [{ apiVersion, kind, name, uid }]
  return { apiVersion, kind, metadata: { name: `${name}-scout`, namespace, ownerReferences }, spec }
}

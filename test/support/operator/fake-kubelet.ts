// Fakes the kubelet, the volume provisioner and the Deployment controller on the in-memory API
// server: pods become ready, deleted pods disappear, claims are bound and resized, Deployments roll
// out. Tests select failing pods with `isBad`.

import type { ObjectStore, StoredObject } from '../kube-api/store.ts'

export interface FakeKubelet {
  /** Selects pods that never become ready because of their spec. */
  isBad: (pod: StoredObject) => boolean
  /** Selects pods that wait forever, for example for a missing Secret. */
  isHanging: (pod: StoredObject) => boolean
  /** The scheduler: a pod's machine, or why it has none. By default pods run without one. */
  place: (pod: StoredObject) => { nodeName: string } | { refusal: string } | undefined
  /** Names of the pods that became ready, in order. */
  /** For claims that get no volume. */
  isPending: (claim: StoredObject) => boolean
  readonly started: string[]
  stop(): void
}

export function fakeKubelet(store: ObjectStore): FakeKubelet {
  const started: string[] = []
  const never = () => false
  const kubelet: FakeKubelet = {
    isBad: never,
    isHanging: never,
    isPending: never,
    place: () => undefined,
    started,
    stop: () => stop(),
  }
  const stop = store.subscribe(({ type, collection, object }) => {
    const { name, namespace } = object.metadata
    const place = { collection, namespace, name }
    if (type === 'DELETED') return
    if (collection === 'v1/pods') {
      queueMicrotask(() => {
        const now = store.find(place)
        if (now === undefined || now['status'] !== undefined) return
        const spec = kubelet.place(now)
        if (spec && 'refusal' in spec) {
          const conditions = [{ ...unschedulable, message: spec.refusal }]
          store.mergePatch(place, { status: { phase: 'Pending', conditions } }, 'status')
          return
        }
        if (spec) store.mergePatch(place, { spec })
        const status = kubelet.isHanging(now) ? hanging : kubelet.isBad(now) ? crashing : running
        store.mergePatch(place, { status }, 'status')
        if (status === running) started.push(name)
      })
    } else if (collection === 'v1/persistentvolumeclaims') {
      queueMicrotask(() => {
        const now = store.find(place)
        const { spec } = (now ?? {}) as { spec?: { resources: { requests: { storage: string } } } }
        const storage = spec?.resources.requests.storage
        if (storage === undefined) return
        const isPending = now !== undefined && kubelet.isPending(now)
        const status = isPending ? { phase: 'Pending' } : { phase: 'Bound', capacity: { storage } }
        if (isPending && now['status'] !== undefined) return
        store.mergePatch(place, { status }, 'status')
      })
    } else if (collection === 'apps/v1/deployments') {
      queueMicrotask(() => {
        const now = store.find(place)
        if (now === undefined) return
        const { replicas } = now['spec'] as { replicas: number }
        const availableReplicas = kubelet.isBad(now) ? 0 : replicas
        const observedGeneration = now.metadata.generation
        const counts = { replicas, updatedReplicas: replicas, availableReplicas }
        store.mergePatch(place, { status: { observedGeneration, ...counts } }, 'status')
      })
    }
  })
  return kubelet
}

const unschedulable = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }

const running = {
  phase: 'Running',
  hostIP: '10.0.0.1',
  conditions: [{ type: 'Ready', status: 'True' }],
}

const crashing = {
  phase: 'Running',
  conditions: [{ type: 'Ready', status: 'False' }],
  containerStatuses: [{ state: { waiting: { reason: 'CrashLoopBackOff', message: 'no' } } }],
}

const hanging = {
  phase: 'Pending',
  conditions: [{ type: 'Ready', status: 'False' }],
  containerStatuses: [{ state: { waiting: { reason: 'ContainerCreating' } } }],
}

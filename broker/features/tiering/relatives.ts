// Knows the other clusters of this one's line, and so which objects it may delete: its own and
// those of retired ancestors, unless the latest backup of a relative needs them. A restored cluster
// only drops inherited objects, so its backup names all of them that it still reads. The same
// holds for borrowers: logs of this cluster that name objects in the folder of another.

import { SerialTasks } from '@samsa/base/limited-tasks'
import type { RemoteLog } from '@samsa/controller/bucket/fields'
import { nameInBucket } from '@samsa/controller/bucket/name'
import { examine, type Found, latestBackups, lineOf, listBackups } from './backups.ts'
import { ObjectError } from './bucket/bucket.ts'
import { hasId, markerKey } from './claim.ts'
import type { TieringContext } from './context.ts'
import { relativesAgeMsMax, retiredSilenceMs } from './limits.ts'
import { ownerOf } from './log/formats.ts'
import { timeText } from './restore-plan.ts'

interface Neighbour extends Found {
  /** When it wrote its latest backup, or at least not later. */
  readonly heardAtMs: number
}

export type Borrower = Pick<RemoteLog, 'topicId' | 'manifest' | 'committedOffset'>

export class Relatives {
  readonly #context: TieringContext
  readonly #looks = new SerialTasks()
  #lookedMs = Number.NEGATIVE_INFINITY
  #neighbours: readonly Neighbour[] = []
  /** Those that may need objects that this cluster could delete. */
  #users: readonly Neighbour[] = []
  /** Retired ancestors whose backups are gone. */
  #gone: readonly string[] = []
  #borrowers = { logs: null as unknown, byFolder: new Map<string, Borrower[]>() }
  /** Changes when other objects may have become free. */
  version = ''

  constructor(context: TieringContext) {
    this.#context = context
  }

  /** The clusters whose objects this one deletes. */
  get owned(): string[] {
    return [nameInBucket(this.#context.image()), ...this.#gone]
  }

  /** One that has expired needs nothing, but only once a backup of the metadata has that. */
  borrowersOf({ folder }: Pick<RemoteLog, 'folder'>): readonly Borrower[] {
    const { remoteLogs, restorableTopics } = this.#context.image()
    if (this.#borrowers.logs !== remoteLogs) {
      const byFolder = new Map<string, Borrower[]>()
      for (const log of remoteLogs.values()) {
        for (const source of log.sources) {
          const isExpired = Boolean(restorableTopics.get(log.topicId)?.expiredAtMs)
          const borrower = isExpired ? { ...log, manifest: '' } : log
          byFolder.set(source, [...(byFolder.get(source) ?? []), borrower])
        }
      }
      this.#borrowers = { logs: remoteLogs, byFolder }
    }
    return this.#borrowers.byFolder.get(folder) ?? []
  }

  /** Reads the bucket, unless a look has begun within that time. */
  look(ageMsMax: number): Promise<void> {
    const { store } = this.#context
    const sinceMs = store.monotonicMs() - ageMsMax
    return this.#looks.run(async () => {
      if (this.#lookedMs >= sinceMs) return
      const beganMs = store.monotonicMs()
      this.#adopt(await this.#readNeighbours())
      this.#lookedMs = beganMs
    })
  }

  async #readNeighbours(): Promise<Neighbour[]> {
    const { image, store } = this.#context
    const before = new Map(this.#neighbours.map((one) => [one.name, one]))
    const neighbours: Neighbour[] = []
    for (const listed of await latestBackups(this.#context)) {
      if (listed.name === nameInBucket(image())) continue
      const known = before.get(listed.name)
      const same = known?.key === listed.key ? known : undefined
      const latest = { ...listed, line: listed.line ?? known?.line ?? null }
      let found: Found = { ...latest, summary: null, problem: null }
      if (same?.summary) found = same
      else if (this.#mayBeRelative(latest)) found = await examine(this.#context, latest)
      const heardAtMs = found.summary?.atMs ?? same?.heardAtMs ?? store.clock.nowMs()
      neighbours.push({ ...found, heardAtMs })
    }
    return neighbours
  }

  #adopt(neighbours: readonly Neighbour[]): void {
    const image = this.#context.image()
    const present = new Set([nameInBucket(image), ...neighbours.map(({ name }) => name)])
    this.#neighbours = neighbours
    this.#gone = image.backup.formerClusters.filter((id) => this.#isRetired(id) && !present.has(id))
    const { owned } = this
    this.#users = neighbours
      .filter((one) => (one.line === null ? !this.#isRetired(one.name) : this.#mayBeRelative(one)))
      .filter((one) => this.#ancestorsOf(one).some((name) => owned.includes(name)))
    const users = this.#users.map(({ name, summary }) => `${name}:${summary !== null}`)
    this.version = [...this.#gone, ...users].join()
  }

  #isRetired(name: string): boolean {
    return this.#context.store.config().retiredClusters.includes(name)
  }

  #mayBeRelative({ line }: Pick<Found, 'line'>): boolean {
    return line === null || line === lineOf(this.#context.image())
  }

  /** For a backup that cannot be read, all that are possible. */
  #ancestorsOf({ name, line, summary }: Neighbour): readonly string[] {
    if (summary !== null) return summary.formerClusters
    const image = this.#context.image()
    const { formerClusters } = image.backup
    const at = formerClusters.indexOf(name)
    if (at >= 0) return formerClusters.slice(at + 1)
    // A stranger up to format 8 with other keys must not stop this cluster's retention.
    return line === null ? formerClusters : [nameInBucket(image), ...formerClusters]
  }

  /** Deletes those of a log's objects that it may. Resolves with whether these were all. */
  async release(
    log: Pick<RemoteLog, 'folder'>,
    keys: readonly string[],
    borrowers: readonly Borrower[],
  ): Promise<boolean> {
    if (keys.length === 0) return true
    const { offset } = this.#context.image().backup
    if (borrowers.some(({ committedOffset }) => committedOffset > offset)) return false
    await this.look(relativesAgeMsMax)
    const { owned } = this
    const free = new Set(keys.filter((key) => owned.includes(ownerOf(key))))
    for (const user of this.#users) {
      const ancestors = this.#ancestorsOf(user)
      const inherited = [...free].filter((key) => ancestors.includes(ownerOf(key)))
      if (user.summary === null) for (const key of inherited) free.delete(key)
      for (const manifest of user.summary?.manifests.get(log.folder) ?? []) {
        for (const key of await this.#neededBy(manifest, inherited)) free.delete(key)
      }
    }
    for (const { manifest } of borrowers) {
      for (const key of await this.#neededBy(manifest, [...free])) free.delete(key)
    }
    await this.#context.store.bucket.remove([...free])
    return free.size === keys.length
  }

  async #neededBy(manifest: string, keys: string[]): Promise<string[]> {
    if (keys.length === 0) return keys
    const { manifests } = this.#context.store
    try {
      const contents = await manifests.contents(manifest)
      const needed = keys.filter((key) => key === manifest)
      for (const key of keys) if (await manifests.has(contents, key)) needed.push(key)
      return needed
    } catch (error) {
      // Its owner has replaced that manifest, and a later look finds the new one.
      if (error instanceof ObjectError) return keys
      throw error
    }
  }

  /**
   * Removes the backups of retired relatives, which frees their objects. The config is not enough:
   * it may be a copy, or wrong, and a cluster that runs keeps writing backups.
   */
  async removeRetired(): Promise<void> {
    const { store, logger, silenceMs = retiredSilenceMs } = this.#context
    for (const { name, key, heardAtMs } of this.#retired) {
      if (store.clock.nowMs() - heardAtMs < silenceMs) continue
      const keys = (await listBackups(this.#context, name)).map((one) => one.key)
      if (keys.at(-1) !== key) continue
      // First, so that it stops writing if it ever returns.
      await store.bucket.remove([markerKey(name)])
      await store.bucket.remove(keys)
      logger.info({ cluster: name }, 'the backup of a retired cluster is removed from the bucket')
    }
  }

  get #retired(): Neighbour[] {
    const line = lineOf(this.#context.image())
    return this.#neighbours.filter((one) => one.line === line && this.#isRetired(one.name))
  }

  /** For the status, in sentences. */
  get notes(): string[] {
    const image = this.#context.image()
    const { clusterId, backup } = image
    const name = nameInBucket(image)
    const descendants = this.#users.filter(
      (one) => !this.#isRetired(one.name) && !backup.formerClusters.includes(one.name),
    )
    const { ignoredClusters } = this.#context.store.config()
    const namesakes = this.#neighbours
      .filter((one) => hasId(one.name, clusterId) && one.line !== lineOf(image))
      .filter((one) => !ignoredClusters.includes(one.name))
    return [
      ...(name === clusterId ? [] : [`in the bucket, this cluster has the name ${name}`]),
      ...namesakes.map(
        (one) =>
          'the bucket has the backup of another cluster with this id; to restore it, start on ' +
          `empty disks with samsa.restore.from=${one.name}`,
      ),
      ...descendants.map(
        (one) =>
          `objects that cluster ${one.name} ${one.summary ? 'has' : 'may have'} restored do not ` +
          'expire; once it is gone for good, add its id to samsa.restore.retired.clusters',
      ),
      ...this.#retired.map(
        (one) =>
          `cluster ${one.name} is retired, but wrote a backup at ${timeText(one.heardAtMs)}; ` +
          'what that needs stays until the cluster has been silent for a day',
      ),
    ]
  }
}

// Implements MetadataLog by a voter of the Raft quorum: metadata batches are log entries, metadata
// snapshots are Raft snapshots. Reports this node as leader only after everything committed before
// its term was delivered (KAFKA-17333). Does not interpret the metadata.

import { crc32 } from 'node:zlib'
import type { Address } from '@samsa/proto/address'
import type { NodeCredentials } from '@samsa/proto/grpc/credentials'
import type { DescribeResponseInit } from '@samsa/proto/grpc/gen/raft'
import { assert } from '@samsa/raft/core/assert'
import { membersOf, noVoters, votersOf } from '@samsa/raft/core/configuration'
import type { FalseSuspicion } from '@samsa/raft/core/effects'
import { defaultRaftOptions, type RaftOptions } from '@samsa/raft/core/options'
import {
  type Configuration,
  type Entry,
  nodeIdOf,
  type SnapshotDescriptor,
  type VoterId,
  voterId,
} from '@samsa/raft/core/types'
import type { RaftClock } from '@samsa/raft/driver/clock'
import type { RaftDirectory } from '@samsa/raft/driver/directory'
import { RefusedError } from '@samsa/raft/driver/errors'
import type { FileStorage } from '@samsa/raft/driver/file-storage'
import { type RaftListener, RaftNode } from '@samsa/raft/driver/raft-node'
import type { OpenedStorage } from '@samsa/raft/driver/storage'
import { StorageDamagedError } from '@samsa/raft/driver/storage/whole-file'
import { GrpcTransport } from '@samsa/raft/grpc/grpc-transport'
import { ControllerError } from '../errors.ts'
import { metadataLevel } from '../features.ts'
import {
  type MetadataLog,
  type MetadataLogListener,
  type MetadataSnapshot,
  NotLeaderError,
  type QuorumLeader,
  type QuorumStatus,
} from '../metadata-log.ts'
import { otherFounding } from '../recovery/quorum-id.ts'
import type { AddVoter, VoterReference } from '../requests.ts'
import { QuorumAddresses, type StaticVoter } from './addresses.ts'
import { AppendGate } from './append-gate.ts'
import { decodeBatch, encodeBatch } from './batch-format.ts'
import { Formation } from './formation.ts'
import { FoundedMark } from './founded-mark.ts'
import { asControllerError, Membership } from './membership.ts'
import { OffsetMap } from './offset-map.ts'
import { Peers } from './peers.ts'
import {
  type JoiningNode,
  type QuorumMember,
  type QuorumService,
  quorumService,
} from './quorum-service.ts'
import { quorumStatus } from './quorum-status.ts'
import { readSnapshot, snapshotChunks } from './snapshot-format.ts'
import { logStorage } from './stored-log.ts'

const inboxMessagesMax = 10_000
/** How long a sole voter may take to become leader at start. */
const soleVoterReadyWithinMs = 30_000

const unknownLeader: QuorumLeader = { leaderId: -1, epoch: -1 }

/** For log lines and metrics. */
export interface QuorumEvents {
  /** This node waits for the other configured voters before founding a quorum. */
  forming(): void
  founding(): void
  /** This node would have founded a quorum, but these nodes remember a cluster. */
  remembered?(nodeIds: readonly number[]): void
  /** This node is not a member: it waits to be added, or asks for it if `asks` is set. */
  waiting(asks: boolean): void
  /** A peer, or the leader that this node asked to join, refused this node. */
  refused(peer: VoterId | null, reason: string): void
  /** A connection to a peer was made (`failure` is null), or has failed. */
  attempted?(peer: VoterId, address: Address, failure: string | null): void
  /** Files were damaged; their contents are restored from the other voters. */
  damaged(what: string): void
  /** The log's disk is full and writes wait, or there is space again. */
  diskFull(isFull: boolean): void
  quorumChanged(voters: readonly VoterId[]): void
  /** A voter that was given up for its silence was alive. */
  misjudged?(falseSuspicion: FalseSuspicion): void
  /** Another controller has told the id of its cluster. */
  met?(clusterId: string): void
}

export interface QuorumOptions {
  readonly nodeId: number
  /** Id of the log's directory, from its meta.properties. */
  readonly directoryId: string
  readonly directory: RaftDirectory
  /** controller.quorum.voters; includes this node if it founds the quorum with them. */
  readonly voters: readonly StaticVoter[]
  /** controller.quorum.bootstrap.servers */
  readonly bootstrapServers: readonly Address[]
  /** controller.quorum.auto.join.enable */
  readonly autoJoin: boolean
  /** Address of this node's Raft service, as the other nodes reach it. */
  readonly ownAddress: () => Address
  /** Empty until known, and only then may a quorum be founded: see recovery/quorum-id.ts. */
  readonly clusterId: () => string
  /** That of this node's metadata; null while it has none. */
  readonly foundedAtMs?: () => number | null
  /** How long nodes that remember a cluster get to call before a new one is founded. */
  readonly listenMs?: number
  /** The address that a controller registered in the metadata; null if there is none. */
  readonly registeredAddress: (nodeId: number) => Address | null
  /** Used for connections to other controllers. */
  readonly credentials: NodeCredentials
  /** Whether the caller is authenticated as that node. */
  readonly isNode: (call: { getPeer(): string }, nodeId: number) => boolean
  readonly clock: RaftClock
  /** Wall-clock time. */
  readonly nowMs: () => number
  /** Uniform in [0, 1). */
  readonly random: () => number
  readonly events: QuorumEvents
  /** Overrides of Raft's default timeouts. */
  readonly timing?: Pick<
    RaftOptions,
    'heartbeatMs' | 'electionTimeoutMinMs' | 'electionTimeoutMaxMs'
  >
}

export class RaftMetadataLog implements MetadataLog, RaftListener, QuorumMember {
  readonly id: VoterId
  /**
   * The Raft service of proto/grpc/raft.proto, to be served at the address that other voters use.
   */
  readonly service: QuorumService
  readonly addresses: QuorumAddresses
  readonly #options: QuorumOptions
  readonly #storage: FileStorage
  readonly #transport: GrpcTransport
  readonly #peers: Peers
  readonly #formation: Formation
  readonly #founded: FoundedMark
  readonly #stop = new AbortController()
  readonly #offsets = new OffsetMap()
  readonly #gate: AppendGate
  #listener: MetadataLogListener | null = null
  #node: RaftNode | null = null
  #membership: Membership | null = null
  /** The leader last reported to the listener. */
  #reportedLeader: QuorumLeader = unknownLeader
  #reportedVoters = ''
  #leader: VoterId | null = null
  #onSelfLeads: () => void = () => undefined
  /** Set during start(): rejects it when the log fails. */
  #failStart: ((error: Error) => void) | null = null
  #isForming = false
  #snapshotting: Promise<boolean> | null = null
  #closed: Promise<void> | null = null

  constructor(options: QuorumOptions) {
    const { nodeId, directoryId, voters, bootstrapServers, clock, credentials } = options
    this.#options = options
    this.id = voterId(nodeId, directoryId)
    this.addresses = new QuorumAddresses(voters, options.registeredAddress)
    this.#storage = logStorage(options.directory)
    this.#founded = new FoundedMark(options.directory)
    this.#transport = new GrpcTransport({
      id: this.id,
      clock,
      addresses: this.addresses,
      credentials,
      isNode: (call, nodeId) => options.isNode(call, nodeId),
      ownAddress: () => options.ownAddress(),
      clusterId: () => options.clusterId(),
      onRefused: (peer, reason) => this.#onRefused(peer, reason),
      onAttempt: (...attempt) => options.events.attempted?.(...attempt),
      onCalled: (peer, address) => this.witnessed(nodeIdOf(peer), address),
    })
    const signal = this.#stop.signal
    this.#peers = new Peers(credentials, (id) => options.events.met?.(id))
    const members = () => this.#otherMembers
    const setup = { nodeId, voters, bootstrapServers, members, peers: this.#peers, clock, signal }
    this.#formation = new Formation({ ...setup, listenMs: options.listenMs ?? 0 })
    this.service = quorumService(this, this.#transport.exchange, options.isNode)
    this.#gate = new AppendGate((epoch) => this.#reportSelfAsLeader(epoch), clock)
  }

  /**
   * Resolves when the data on this node's disk was delivered; a sole voter is leader by then. A
   * node without a log founds or joins a quorum of several in the background, which may take much
   * longer.
   */
  async start(listener: MetadataLogListener): Promise<void> {
    assert(this.#listener === null, 'a metadata log starts once')
    this.#listener = listener
    const failed = new Promise<never>((_, reject) => {
      this.#failStart = reject
    })
    try {
      await Promise.race([this.#start(), failed])
    } finally {
      this.#failStart = null
    }
  }

  async #start(): Promise<void> {
    const opened = await this.#storage.open()
    await this.#founded.read()
    const { isAlone, isFounder } = this.#formation
    const { damaged } = opened.state
    const mayFoundQuorum = isBlank(opened) && !damaged && this.#options.clusterId() === ''
    if (isBlank(opened) && damaged && isAlone) {
      throw new StorageDamagedError(`the only voter cannot heal by itself: ${opened.damage}`)
    }
    if (mayFoundQuorum && isFounder) {
      if (!isAlone) return this.#background(() => this.#form(opened))
      await this.#form(opened)
    } else await this.#startNode(opened, false)
    if (this.#isSoleVoter) await this.#untilLeads()
  }

  /** Founds a quorum if all other voters have empty logs, too, and nobody remembers one. */
  async #form(opened: OpenedStorage): Promise<void> {
    this.#isForming = true
    const { events } = this.#options
    const { isAlone } = this.#formation
    if (!isAlone) events.forming()
    const isFounder = await this.#formation.mayFoundQuorum()
    this.#isForming = false
    if (this.#stop.signal.aborted) return
    const { witnesses } = this.#formation
    if (witnesses.length > 0) events.remembered?.(witnesses)
    if (isFounder && !isAlone) events.founding()
    await this.#startNode(opened, isFounder)
  }

  /** That node remembers a cluster, so this one must not found another. */
  witnessed(nodeId: number, address: Address | null = null): void {
    this.#formation.witnessed(nodeId, address)
  }

  /** Runs work in the background; an error in it stops the log. */
  #background(work: () => Promise<void>): void {
    work().catch((error: unknown) => {
      if (this.#closed === null) this.onFault(error as Error)
    })
  }

  async #startNode(opened: OpenedStorage, isFounder: boolean): Promise<void> {
    const { clock, random } = this.#options
    const node = new RaftNode({
      id: this.id,
      options: { ...defaultRaftOptions, ...this.#options.timing },
      bootstrap: isFounder ? { ...noVoters, voters: [this.id] } : noVoters,
      storage: this.#storage,
      opened,
      transport: this.#transport,
      clock,
      random,
      checksum: (bytes) => crc32(bytes),
      listener: this,
      inboxMessagesMax,
    })
    this.#node = node
    this.#membership = new Membership(node, clock)
    await node.start()
    await node.delivered()
    this.#transport.expect(membersOf(node.status.configuration))
    this.#joinIfNeeded(node)
  }

  #joinIfNeeded(node: RaftNode): void {
    const { autoJoin, ownAddress, clusterId, foundedAtMs, events, nodeId, voters } = this.#options
    const isVoter = () => votersOf(node.status.configuration).has(this.id)
    const isFollowing = () =>
      this.#leader !== null && membersOf(node.status.configuration).has(this.id)
    if (!isVoter()) events.waiting(autoJoin)
    const refused = (reason: string) => events.refused(null, reason)
    const of = { self: this.id, isVoter, isFollowing, ownAddress, clusterId, foundedAtMs, refused }
    // The founder adds the configured voters, so those wait first.
    const waitsForLeader = isVoter() || voters.some((voter) => voter.nodeId === nodeId)
    this.#background(async () => {
      if (autoJoin && !this.#isSoleVoter) {
        await this.#formation.join(of, { waitsForLeader: isVoter() })
      }
      await this.#formation.keepFollowing(of, { waitsForLeader })
    })
  }

  /** Asks who is there instead: it may be of a quorum that has replaced this one. */
  #onRefused(peer: VoterId, reason: string): void {
    this.#options.events.refused(peer, reason)
    for (const address of this.addresses.addressesOf(peer)) {
      // Never rejects; the response goes to `events.met`.
      void this.#peers.describe(address, this.#stop.signal)
    }
  }

  /** Whether this log has lost entries, and grants no votes. */
  get isDamaged(): boolean {
    return (this.#node?.status.damagedInTerm ?? null) !== null
  }

  get #otherMembers(): readonly Address[] {
    const { configuration } = this.#node?.status ?? { configuration: noVoters }
    const others = [...membersOf(configuration)].filter((id) => id !== this.id)
    return others.flatMap((id) => this.addresses.addressesOf(id))
  }

  get #isSoleVoter(): boolean {
    const { voters, outgoing } = this.#node?.status.configuration ?? noVoters
    return outgoing.length === 0 && voters.length === 1 && voters[0] === this.id
  }

  #untilLeads(): Promise<void> {
    if (this.#reportedLeader.leaderId === this.#options.nodeId) return Promise.resolve()
    return new Promise((resolve, reject) => {
      const cancel = this.#options.clock.after(soleVoterReadyWithinMs, () =>
        reject(new Error('the only voter of the metadata quorum did not become leader')),
      )
      this.#onSelfLeads = () => {
        cancel()
        resolve()
      }
    })
  }

  append(epoch: number, records: readonly Buffer[]): Promise<number> {
    assert(records.length > 0, 'an append has records')
    const data = encodeBatch(records)
    return this.#append(epoch, data)
  }

  async #append(epoch: number, data: Buffer): Promise<number> {
    const node = this.#running
    const propose = () => node.propose([data], epoch)
    const { lastIndex } = await this.#gate.append(epoch, data.length, propose)
    return this.#offsets.offsetAt(lastIndex)
  }

  get #running(): RaftNode {
    if (this.#node === null) throw new NotLeaderError('this node is not a member of a quorum yet')
    return this.#node
  }

  async writeSnapshot(snapshot: MetadataSnapshot): Promise<void> {
    const index = this.#offsets.indexOf(snapshot.offset)
    // A newer snapshot was received meanwhile.
    if (index === undefined) return
    assert(this.#snapshotting === null, 'one snapshot is written at a time')
    this.#snapshotting = this.#running.takeSnapshot(index, this.#chunksOf(snapshot))
    try {
      if (await this.#snapshotting) this.#offsets.forget(index)
    } finally {
      this.#snapshotting = null
    }
  }

  async *#chunksOf(snapshot: MetadataSnapshot): AsyncGenerator<Buffer> {
    await this.#founded.save()
    for (const chunk of snapshotChunks(snapshot)) {
      if (this.#closed !== null) throw new Error('the metadata log is closing')
      yield chunk
    }
  }

  onApply(entries: readonly Entry[]): void {
    for (const { type, index, term, ...entry } of entries) {
      if (type !== 'data' || !('data' in entry)) continue
      const records = decodeBatch(entry.data)
      const baseOffset = this.#offsets.last.offset + 1
      this.#offsets.applied(index, records.length)
      this.#listener?.onCommit({ baseOffset, epoch: term, records })
    }
  }

  async onSnapshot(at: SnapshotDescriptor, chunks: AsyncIterable<Buffer>): Promise<void> {
    const snapshot = await readSnapshot(chunks)
    this.#offsets.restart({ index: at.index, offset: snapshot.offset })
    this.#listener?.onSnapshot(snapshot)
  }

  onConfiguration(_: number, configuration: Configuration): void {
    this.#transport.expect(membersOf(configuration))
    this.#learnAddresses()
    const { voters, outgoing } = configuration
    if ([...votersOf(configuration)].some((id) => id !== this.id)) this.#founded.set()
    const now = voters.join()
    if (outgoing.length > 0 || now === this.#reportedVoters) return
    this.#reportedVoters = now
    this.#options.events.quorumChanged(voters)
  }

  onLeaderChange(term: number, leader: VoterId | null): void {
    this.#leader = leader
    this.#gate.close()
    // This node is reported as leader only later, in onLeaderReady.
    const leaderId = leader === null || leader === this.id ? -1 : nodeIdOf(leader)
    this.#reportLeader({ leaderId, epoch: term })
    this.#learnAddresses()
  }

  /**
   * Updates addresses from the leader, which knows all members. Without them this voter could not
   * reach the others after the leader fails.
   */
  #learnAddresses(): void {
    const { addresses } = this
    const isUnknown = (id: VoterId) => id !== this.id && addresses.addressesOf(id).length === 0
    const { configuration } = this.#node?.status ?? { configuration: noVoters }
    const leader = this.#leader === null ? undefined : this.#addressOf(this.#leader)
    if (leader === undefined || ![...membersOf(configuration)].some(isUnknown)) return
    this.#background(async () => {
      const response = await this.#peers.describe(leader, this.#stop.signal)
      for (const { voter, host, port } of response?.members ?? []) {
        if (port > 0) addresses.heard(voter as VoterId, { host, port })
      }
      if (this.#closed === null) this.#transport.expect(membersOf(configuration))
    })
  }

  onLeaderReady(term: number): void {
    // The term may have ended already.
    if (this.#leader !== this.id) return
    this.#gate.open(term)
    this.#reportSelfAsLeader(term)
    this.#onSelfLeads()
    this.#membership?.watchObservers()
    this.#completeFounding()
  }

  #reportSelfAsLeader(epoch: number): void {
    this.#reportedLeader = { leaderId: this.#options.nodeId, epoch, ...this.#predecessor() }
    this.#listener?.onLeaderChange(this.#reportedLeader)
  }

  #predecessor(): Pick<QuorumLeader, 'predecessor'> {
    const followed = this.#node?.status.followed ?? null
    if (followed === null) return {}
    const silentMs = this.#options.clock.nowMs() - followed.heardMs
    return { predecessor: { nodeId: nodeIdOf(followed.leader), silentMs } }
  }

  #reportLeader(leader: QuorumLeader): void {
    const { leaderId, epoch } = this.#reportedLeader
    if (leader.leaderId === leaderId && leader.epoch === epoch) return
    this.#reportedLeader = leader
    this.#listener?.onLeaderChange(leader)
  }

  /**
   * The founder starts as the only voter and adds the other configured ones together, once all have
   * answered. An observer counts as one of them only while the quorum has never had other voters:
   * after that it may be a voter that was removed, and must not be added again.
   */
  #completeFounding(): void {
    if (!this.#isSoleVoter || !this.#formation.isFounder || this.#formation.isAlone) return
    const node = this.#running
    const isJoining = (voter: VoterId) =>
      !this.#founded.isSet && node.status.configuration.learners.includes(voter)
    this.#background(async () => {
      const others = await this.#formation.otherEmptyVoters(isJoining)
      if (others === null || this.#closed !== null) return
      await this.#membership?.add(others, { replaces: true }).catch((error: unknown) => {
        // The next leader or an operator can complete it.
        if (this.#closed === null) this.#options.events.refused(null, (error as Error).message)
      })
    })
  }

  onDamage(what: string): void {
    this.#options.events.damaged(what)
  }

  onFalseSuspicion(falseSuspicion: FalseSuspicion): void {
    this.#options.events.misjudged?.(falseSuspicion)
  }

  onDiskFull(isFull: boolean): void {
    this.#options.events.diskFull(isFull)
  }

  onFault(error: Error): void {
    if (this.#failStart === null) this.#listener?.onFault(error)
    else this.#failStart(error)
  }

  describe(): DescribeResponseInit | null {
    if (this.#closed !== null) return null
    const status = this.#node?.status
    if (status === undefined && !this.#isForming) return null
    const leader = this.#leader === null ? undefined : this.#addressOf(this.#leader)
    const members = status === undefined ? [] : [...membersOf(status.configuration)]
    const addresses = members.map((voter) => ({ voter, ...this.#addressOf(voter) }))
    const hasLog = (status?.last.index ?? 0) > 0 || this.isDamaged
    return {
      voter: this.id,
      blank: members.length === 0 && !hasLog,
      clusterId: this.#options.clusterId(),
      ...(leader !== undefined && {
        leader: this.#leader,
        leaderHost: leader.host,
        leaderPort: leader.port,
      }),
      members: addresses,
      witnesses: this.#formation.witnesses,
      metadataLevel,
    }
  }

  #addressOf(voter: VoterId): Address | undefined {
    if (voter === this.id) return this.#options.ownAddress()
    return this.addresses.addressesOf(voter)[0]
  }

  async addMember(node: JoiningNode): Promise<void> {
    const { voter, address, clusterId, isObserver } = node
    const own = this.#options.clusterId()
    if (clusterId !== '' && own !== '' && clusterId !== own) {
      throw new Error(`this is cluster ${own}, and ${voter} belongs to ${clusterId}`)
    }
    const { foundedAtMs, registeredAddress } = this.#options
    const isRegistered = registeredAddress(nodeIdOf(voter)) !== null
    const other = otherFounding(
      { foundedAtMs: foundedAtMs?.() ?? 0 },
      node.foundedAtMs,
      isRegistered,
    )
    if (other !== null) throw new Error(other)
    this.addresses.heard(voter, address)
    if (isObserver) return this.#members.observe(voter)
    await this.#members.add([voter], { replaces: true })
  }

  get #members(): Membership {
    if (this.#membership === null) {
      throw new ControllerError('NOT_CONTROLLER', 'This node is not a member of a quorum yet.')
    }
    return this.#membership
  }

  async addVoter({ nodeId, directoryId, endpoints }: AddVoter): Promise<void> {
    const voter = voterId(nodeId, directoryId)
    const [endpoint] = endpoints
    if (endpoint !== undefined) this.addresses.heard(voter, endpoint)
    await this.#members.add([voter], { replaces: false })
  }

  async removeVoter({ nodeId, directoryId }: VoterReference): Promise<void> {
    await this.#members.remove(voterId(nodeId, directoryId))
  }

  async transferLeadership(nodeId: number | null): Promise<void> {
    const node = this.#running
    const { voters } = node.status.configuration
    const to = nodeId === null ? undefined : voters.find((id) => nodeIdOf(id) === nodeId)
    if (nodeId !== null && to === undefined) {
      throw new ControllerError('VOTER_NOT_FOUND', `Node ${nodeId} is not a voter.`)
    }
    try {
      await node.transferLeadership(to)
    } catch (error) {
      if (!(error instanceof RefusedError)) throw asControllerError(error)
      const why = `Leadership was not transferred: ${error.reason}.`
      throw new ControllerError('ELIGIBLE_LEADERS_NOT_AVAILABLE', why, { cause: error })
    }
  }

  /** Whether a quorum confirms that this node leads. Never rejects. */
  async isStillLeader(): Promise<boolean> {
    try {
      await this.#running.read()
      return true
    } catch {
      return false
    }
  }

  /** How long the leader, or its quorum, may be silent at least. */
  get electionTimeoutMs(): number {
    return this.#node?.status.allowedSilenceMs ?? 0
  }

  status(): QuorumStatus {
    const { clock, nowMs } = this.#options
    return quorumStatus({
      self: this.id,
      leader: this.#reportedLeader,
      status: this.#node?.status ?? null,
      offsets: this.#offsets,
      monotonicMs: clock.nowMs(),
      nowMs: nowMs(),
    })
  }

  /** Stops at once and delivers nothing more. Transfer leadership before calling this. */
  close(): Promise<void> {
    this.#closed ??= this.#close()
    return this.#closed
  }

  async #close(): Promise<void> {
    this.#stop.abort()
    this.#gate.close()
    this.#membership?.close()
    // Ends a start() that is still waiting.
    this.#onSelfLeads()
    await this.#snapshotting?.catch(() => false)
    await this.#node?.close()
    if (this.#node === null) {
      await this.#transport.close()
      await this.#storage.close()
    }
  }
}

/**
 * Whether the log has neither metadata nor a quorum configuration. A founder's first entry is a
 * no-op, and the configuration entry after it can be torn or damaged.
 */
function isBlank({ state: { snapshot, base, entries } }: OpenedStorage): boolean {
  return snapshot === null && base.index === 0 && entries.every(({ type }) => type === 'noop')
}

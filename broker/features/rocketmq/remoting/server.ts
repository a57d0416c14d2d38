// The server of RocketMQ's remoting protocol. Owns the connections and the budgets that they share.
// The requests of a connection start in order, and their responses go out in any order. A request
// that has arrived is executed even if the client has left, because a client sends its last offsets
// and the outcomes of its transactions without waiting for a response.

import { createHmac } from 'node:crypto'
import type { Socket } from 'node:net'
import { RocketMqError, refuse, requestNameOf, responseCodes } from '@samsa/proto/rocketmq/codes'
import { type Command, encodeHead, flags } from '@samsa/proto/rocketmq/command'
import { frameBytesMax } from '@samsa/proto/rocketmq/limits'
import { CommandParser } from '@samsa/proto/rocketmq/parser'
import { Arrivals, type Sender } from '../../../network/arrivals.ts'
import type { Peer, ProtocolServer } from '../../../network/protocol-server.ts'
import { PushConnection, type PushHandler } from '../../../network/push-connection.ts'
import { ConnectionQuota } from '../../../protocols/shared/rules/quota.ts'
import { ByteBudget } from '../../../runtime/byte-budget.ts'
import { Waiters } from '../../../runtime/pause.ts'
import { isTurnOver, nextTurn } from '../../../runtime/turns.ts'
import { refusalOf } from '../errors.ts'
import { inputFreeBytes, requestOverheadBytes, silenceMs, tickMs } from '../limits.ts'
import { LogIn, type Signed } from '../log-in.ts'
import { handlers } from '../requests/table.ts'
import type { RocketMq } from '../rocketmq.ts'
import { Call, type CallHost, type Handler, type Reply } from './call.ts'
import { Session } from './session.ts'

/** Java's clients up to 4.9.3 leave this field of a query out of their signature. */
const unsignedField = '_UNIQUE_KEY_QUERY'
const lastVersionWithUnsignedField = 399
const remarkCharsMax = 1_000

interface ConnectionOptions {
  readonly rocketMq: RocketMq
  readonly arrivals: Arrivals
  /** For requests in progress, other than pulls. */
  readonly unanswered: ByteBudget
  readonly onClosed: (connection: Connection) => void
}

export class RemotingServer implements ProtocolServer {
  readonly #options: ConnectionOptions
  readonly #connections = new Set<Connection>()
  #timer: { cancel(): void } | undefined

  constructor(rocketMq: RocketMq) {
    const { config, timers } = rocketMq.services
    const { network, queuedRequestBytes } = config().memory
    const limits = { freeBytes: inputFreeBytes, messageBytesMax: frameBytesMax }
    this.#options = {
      rocketMq,
      arrivals: new Arrivals({ ...limits, bytesMax: network.largeFrameBytes }, timers),
      unanswered: new ByteBudget(queuedRequestBytes),
      onClosed: (connection) => {
        this.#connections.delete(connection)
        rocketMq.totals.connections--
      },
    }
    this.#tick()
  }

  accept(socket: Socket, peer: Peer): void {
    this.#connections.add(new Connection(socket, peer, this.#options))
    this.#options.rocketMq.totals.connections++
  }

  drain(): void {
    this.#timer?.cancel()
    for (const connection of this.#connections) connection.drain()
  }

  #tick(): void {
    this.#timer = this.#options.rocketMq.services.timers.schedule(tickMs, () => this.#tick())
    for (const { session } of this.#connections) session.tick()
  }
}

class Connection implements PushHandler, Sender, CallHost {
  readonly rocketMq: RocketMq
  readonly peer: Peer
  readonly wire: PushConnection
  readonly session: Session
  readonly quota: ConnectionQuota
  /** Woken when the socket has room again, and when the connection ends. */
  readonly waiters: Waiters
  /**
   * `Arrivals` shares its memory by this name. It is the client's host, because the user is known
   * only when the whole frame has arrived and its signature is checked.
   */
  readonly principal: string
  readonly #options: ConnectionOptions
  readonly #parser = new CommandParser()
  readonly #logIn: LogIn
  #state: 'open' | 'draining' | 'closed' = 'open'
  #hasClientLeft = false
  #isKeptAlive = false
  /** The unsettled promises of `inOrder`. No request starts while there is one. */
  #holds = 0
  #inProgress = 0
  #inputBytes = 0

  constructor(socket: Socket, peer: Peer, options: ConnectionOptions) {
    const { rocketMq } = options
    const { services } = rocketMq
    this.#options = options
    this.rocketMq = rocketMq
    this.peer = peer
    this.principal = peer.host
    this.wire = new PushConnection(socket, this, services)
    this.quota = new ConnectionQuota(socket, services)
    this.waiters = new Waiters(services.timers)
    this.#logIn = new LogIn(peer, services, () => this.drain())
    this.session = new Session(this)
  }

  get isEnding(): boolean {
    return this.#state !== 'open' || this.#hasClientLeft
  }

  get unanswered(): ByteBudget {
    return this.#options.unanswered
  }

  onData(bytes: Buffer): void {
    if (this.#state !== 'open') return
    this.#parser.add(bytes)
    this.#advance()
  }

  onRoom(): void {
    this.waiters.wake()
  }

  onClosed(fault: Error | null): void {
    this.#hasClientLeft = true
    this.waiters.wake()
    if (fault === null) this.#advance()
    else this.#fail(fault)
  }

  update(): void {
    const isBackedUp = this.#holds > 0 && this.#inputBytes > inputFreeBytes
    if (isBackedUp || this.#options.arrivals.mustWait(this)) this.wire.pause()
    else this.wire.resume()
  }

  isHeldUp(): boolean {
    return this.#holds > 0
  }

  evict(reason: string): void {
    this.#fail(new RocketMqError('SYSTEM_BUSY', reason))
  }

  /** Requests that have started are still answered, or the client would repeat them. */
  drain(): void {
    if (this.#state !== 'open') return
    this.#state = 'draining'
    this.waiters.wake()
    this.#advance()
  }

  inOrder<T>(work: Promise<T>): Promise<T> {
    this.#holds++
    const release = () => {
      this.#holds--
      this.#advance()
    }
    work.then(release, release)
    return work
  }

  #advance(): void {
    const { unanswered, arrivals } = this.#options
    try {
      while (this.#state === 'open' && this.#holds === 0 && this.#parser.pendingBytes > 0) {
        // Neither of the two waits rejects.
        if (unanswered.isSpent) void this.inOrder(new Promise<void>((go) => unanswered.wait(go)))
        else if (isTurnOver()) void this.inOrder(nextTurn())
        else if (!this.#startNext()) break
      }
    } catch (error) {
      return this.#fail(error)
    }
    if (this.#state === 'closed') return
    const isDrained = this.#state === 'draining' && this.#inProgress === 0
    if (isDrained || (this.#hasClientLeft && this.#holds === 0)) return this.#close()
    const bytes = this.#parser.pendingBytes
    // Fewer pending bytes mean that a frame is complete. The connection then leaves `arrivals` and
    // enters it anew, so that it is not evicted as slow, and connections that wait come first.
    if (bytes < this.#inputBytes) arrivals.set(this, 0)
    this.#inputBytes = bytes
    arrivals.set(this, bytes)
    this.update()
  }

  #startNext(): boolean {
    const command = this.#parser.next()
    if (command === null) return false
    if ((command.flag & flags.response) !== 0) this.session.onResponse(command)
    // It never rejects.
    else void this.#serve(command, this.#parser.lastBytes + requestOverheadBytes)
    return true
  }

  async #serve(command: Command, bytes: number): Promise<void> {
    const name = requestNameOf(command.code)
    const handler = name && handlers[name]
    const budget = handler?.waits ? this.rocketMq.kept : this.#options.unanswered
    const isRefused = budget.isSpent
    budget.take(bytes)
    this.#inProgress++
    this.quota.retain()
    let reply: Reply
    let call: Call | undefined
    try {
      const user = this.#logIn.userOf(signedOf(command))
      const principal = typeof user === 'string' ? user : await this.inOrder(user)
      this.#onLoggedIn(principal, command)
      if (isRefused) refuse('SYSTEM_BUSY', 'too many requests are waiting at this node')
      if (name === undefined || handler === undefined) {
        const text = `Samsa does not support the request ${name ?? command.code}`
        refuse('REQUEST_CODE_NOT_SUPPORTED', text)
      }
      call = new Call(this, { name, command, principal })
      reply = await (call.quota.isEnforced
        ? this.#handleMetered(handler, call)
        : handler.handle(call))
    } catch (error) {
      reply = this.#refusal(command, error)
    }
    if (reply.reservedBytes) this.wire.unread.release(reply.reservedBytes)
    this.#respond(command, reply)
    this.quota.release()
    this.#inProgress--
    budget.give(bytes)
    if (call?.heldBytes) this.unanswered.give(call.heldBytes)
    if (this.#state === 'draining') this.#advance()
  }

  /** For request_percentage. As in Kafka, the next requests of the connection pay for this one. */
  async #handleMetered(handler: Handler, call: Call): Promise<Reply> {
    try {
      return await call.quota.timed(() => handler.handle(call))
    } finally {
      // It never rejects.
      if (call.quota.waitMs('busyMs') > 0) void this.inOrder(this.#payForTime(call))
    }
  }

  async #payForTime(call: Call): Promise<void> {
    while (call.quota.waitMs('busyMs') > 0 && !this.isEnding) {
      await this.waiters.wait(call.quota.waitMs('busyMs'))
    }
  }

  #onLoggedIn(principal: string, command: Command): void {
    this.session.onRequest(principal, command)
    if (this.#isKeptAlive) return
    this.#isKeptAlive = true
    this.wire.keepAlive({ frame: Buffer.alloc(0), sendMs: 0, silenceMs })
  }

  #refusal({ code: request, flag }: Command, error: unknown): Reply {
    const { logger, totals } = this.rocketMq
    const fields = { remoteHost: this.peer.host, request: requestNameOf(request) ?? request }
    const refusal = refusalOf(error)
    const { code, message } = refusal ?? new RocketMqError('SYSTEM_ERROR', "see the node's log")
    const remark = message.slice(0, remarkCharsMax)
    totals.errors[code] = (totals.errors[code] ?? 0) + 1
    if (refusal === null) logger.error({ ...fields, error }, 'a request failed unexpectedly')
    else if ((flag & flags.oneWay) !== 0) {
      const text = "a one-way request of RocketMQ's failed, and its client cannot be told"
      this.rocketMq.warn({ ...fields, reason: remark }, text)
    }
    return { code, remark }
  }

  #respond({ opaque, format, flag }: Command, { code = 'SUCCESS', remark, fields, body }: Reply) {
    if ((flag & flags.oneWay) !== 0) return
    const response = { opaque, format, flag: flags.response, remark, fields, body }
    this.wire.send(encodeHead({ ...response, code: responseCodes[code] }))
    if (body?.length) this.wire.send(body)
  }

  #fail(error: unknown): void {
    const remoteHost = this.peer.host
    if (error instanceof RocketMqError) {
      this.rocketMq.warn(
        { remoteHost, reason: error.message },
        'a RocketMQ client was disconnected',
      )
    } else this.rocketMq.logger.error({ remoteHost, error }, 'a connection failed unexpectedly')
    this.#close()
  }

  #close(): void {
    if (this.#state === 'closed') return
    this.#state = 'closed'
    this.wire.end()
    this.waiters.wake()
    this.#logIn.close()
    this.session.close()
    this.#options.arrivals.set(this, 0)
    this.#options.onClosed(this)
  }
}

function signedOf(command: Command): Signed {
  return {
    accessKey: command.fields.get('AccessKey') ?? '',
    signature: command.fields.get('Signature') ?? '',
    sign: (secret) => signatureOf(signedPart(command), secret),
  }
}

function signedPart(command: Command): Command {
  if (command.version > lastVersionWithUnsignedField || !command.fields.has(unsignedField)) {
    return command
  }
  const fields = new Map(command.fields)
  fields.delete(unsignedField)
  return { ...command, fields }
}

/** Covers the values of all fields, in the order of their names, and the body. */
export function signatureOf({ fields, body }: Pick<Command, 'fields' | 'body'>, secret: string) {
  const names = [...fields.keys()].filter((name) => name !== 'Signature').sort()
  const values = names.map((name) => fields.get(name)).join('')
  return createHmac('sha1', secret).update(values).update(body).digest('base64')
}

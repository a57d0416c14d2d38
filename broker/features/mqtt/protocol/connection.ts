// One connection of MQTT: its packets in order, its deliveries, and its end. Packets that
// have arrived are carried out even if the client has left: at QoS 0 it has nothing to wait for.

import type { Duplex } from 'node:stream'
import {
  encodeAck,
  encodeConnack,
  encodeDisconnect,
  encodeRefusedConnect,
  fits,
  pingresp,
  type Receiver,
} from '@samsa/proto/mqtt/encode'
import type { Delivery, Message } from '@samsa/proto/mqtt/message'
import type { Connect, Disconnect, Packet } from '@samsa/proto/mqtt/packets'
import { PacketParser } from '@samsa/proto/mqtt/parser'
import { MqttError, reasons } from '@samsa/proto/mqtt/reasons'
import type { Admitted, LogInEnd } from '../../../access/security/admissions.ts'
import { handshakeTimeoutMs } from '../../../network/limits.ts'
import type { Peer } from '../../../network/protocol-server.ts'
import { PushConnection, type PushHandler } from '../../../network/push-connection.ts'
import type { Timers } from '../../../runtime/clock.ts'
import { atIterationEnd } from '../../../runtime/iteration-end.ts'
import { isTurnOver, nextTurn } from '../../../runtime/turns.ts'
import type { ClientSocket } from '../session/types.ts'
import { admit, keptWill } from './admit.ts'
import type { NodeContext } from './context.ts'
import { Flow } from './flow.ts'
import {
  clientIdBytesMax,
  connectBytesMax,
  lastPacketsCheckMs,
  lastPacketsMsMax,
  logInMsMax,
  restOfPacketMs,
  tickMs,
  topicAliasMax,
} from './limits.ts'
import { Requests } from './requests.ts'

/** Between two checks the sockets are read, even if the node stalls. */
const quietMsMin = { empty: 2 * lastPacketsCheckMs, partial: restOfPacketMs }

/** While `draining` and `closing` it waits for the outcomes of the requests that have started. */
type State = 'new' | 'connecting' | 'connected' | 'draining' | 'closing' | 'closed'

const shutdown = new MqttError(reasons.serverShuttingDown, 'the node is stopping')

export class MqttConnection implements PushHandler, ClientSocket, Admitted {
  readonly wire: PushConnection
  readonly flow: Flow
  readonly #node: NodeContext
  /** Until the log-in, after which the actor has what is needed. */
  #peer: Peer | null
  readonly #parser = new PacketParser()
  #state: State = 'new'
  #receiver: (Receiver & Partial<Pick<Connect, 'clientId'>>) | null = null
  #requests: Requests | null = null
  #packetBytesMax = connectBytesMax
  /** A packet that could not start. Those behind it wait, too. */
  #held: Packet | null = null
  #isWaking = false
  #arrivingBytes = 0
  #silentMs = 0
  #hasClientLeft = false
  #isTakenOver = false
  /** Since the last `#checkInput`. */
  #hasReceived = false
  #disconnect: Disconnect | null = null

  constructor(stream: Duplex, peer: Peer, node: NodeContext) {
    this.#node = node
    this.#peer = peer
    this.wire = new PushConnection(stream, this, node.services)
    this.flow = new Flow(node, this)
    // `tick` keeps all deadlines.
    this.wire.keepAlive({ frame: pingresp, sendMs: 0, silenceMs: 0 })
  }

  get isConnected(): boolean {
    return this.#state === 'connected' || this.#state === 'draining'
  }

  get isOver(): boolean {
    return this.#state === 'closing' || this.#state === 'closed'
  }

  get #takesPackets(): boolean {
    return this.#held === null && (this.#state === 'connected' || this.#state === 'new')
  }

  onData(bytes: Buffer): void {
    this.#node.youngMemory?.shortLived(bytes.length)
    this.#node.traffic.received.bytes += bytes.length
    if (this.isConnected) this.#silentMs = 0
    this.#hasReceived = true
    this.#parser.add(bytes)
    this.#advance(null)
  }

  /** Of a WebSocket's message that is not complete yet. */
  onArriving(bytes: number): void {
    this.#arrivingBytes = bytes
    this.#hasReceived = true
    if (!this.isConnected && bytes > 2 * connectBytesMax) this.wire.destroy()
    else this.#countInput()
  }

  onClosed(fault: Error | null): void {
    this.#hasClientLeft = true
    this.#silentMs = 0
    if (fault === null) this.#advance(null)
    else this.#fail(fault)
  }

  /** Later, so that neither the session nor the publisher is called from within its callback. */
  wake(): void {
    if (this.#isWaking || (this.#takesPackets && this.#parser.pendingBytes === 0)) return
    this.#isWaking = true
    atIterationEnd(() => this.#awake())
  }

  #holdForTurn(packet: Packet): void {
    this.#held = packet
    if (this.#isWaking) return
    this.#isWaking = true
    // Neither rejects.
    void nextTurn().then(() => this.#awake())
  }

  #awake(): void {
    const held = this.#held
    this.#isWaking = false
    this.#held = null
    this.#advance(held)
  }

  #advance(held: Packet | null): void {
    const { clock, quotas } = this.#node.services
    const beganMs = quotas.enforced ? clock.monotonicMs() : null
    try {
      for (let packet = held, count = 0; this.#takesPackets; packet = null) {
        packet ??= this.#parser.next(this.#packetBytesMax)
        if (packet === null) break
        if (packet !== held) this.#node.traffic.received.packets++
        if (count++ > 0 && isTurnOver()) this.#holdForTurn(packet)
        else if (!this.#tryStart(packet)) this.#held = packet
        else if (this.#hasClientLeft) this.#silentMs = 0
      }
      if (beganMs !== null) this.flow.charge('busyMs', clock.monotonicMs() - beganMs)
      this.#countInput()
      this.#finishIfDue()
    } catch (error) {
      this.#fail(error)
    }
  }

  #countInput(): void {
    if (this.isOver) return
    const heldBytes = this.#held === null ? 0 : this.#parser.lastBytes
    const bytes = heldBytes + this.#parser.pendingBytes + this.#arrivingBytes
    this.flow.setInput(bytes, !this.#takesPackets)
  }

  #tryStart(packet: Packet): boolean {
    // The parser lets only CONNECT come first, and nothing is parsed until that is accepted.
    const requests = this.#requests as Requests
    switch (packet.type) {
      case 'connect':
        void this.#connect(packet) // It never rejects.
        return true
      case 'pingreq':
        this.send(pingresp)
        return true
      case 'puback':
      case 'pubrec':
      case 'pubcomp':
        requests.session.acknowledge(packet.type, packet.packetId, packet.reason)
        return true
      case 'disconnect':
        if (packet.sessionExpirySeconds && !requests.client.isPersistent) {
          throw new MqttError(reasons.protocolError, 'give the session an expiry in CONNECT')
        }
        this.#disconnect = packet
        this.#close()
        return true
      default:
        return requests.tryStart(packet)
    }
  }

  async #connect(connect: Connect): Promise<void> {
    this.#state = 'connecting'
    this.#receiver = connect
    try {
      const client = await admit(this.#node, connect, this.#peer as Peer)
      if (this.isOver) return
      const { actor } = client
      const { cleanStart, sessionExpirySeconds: expirySeconds, receiveMax } = connect
      const will = keptWill(this.#node, actor, connect.will)
      const request = { actor, cleanStart, expirySeconds, receiveMax, will }
      const session = this.#node.mqtt.sessions.connect(request, this)
      this.#peer = null
      this.#silentMs = 0
      this.#receiver = client
      this.#requests = new Requests(this.#node, client, session, this)
      this.flow.onLoggedIn(actor)
      this.#node.services.admissions.watch(this, client.admission)
    } catch (error) {
      this.#fail(error)
    }
  }

  accept(isSessionPresent: boolean): void {
    if (this.#state !== 'connecting' || this.#requests === null) return
    const { mqtt, services } = this.#node
    const { client } = this.#requests
    const { socketRequestMaxBytes } = services.config()
    this.#packetBytesMax = Math.min(mqtt.publisher.packetBytesMax, socketRequestMaxBytes)
    const properties = {
      assignedClientId: client.isIdAssigned ? client.actor.clientId : undefined,
      maximumPacketSize: this.#packetBytesMax,
      topicAliasMaximum: topicAliasMax,
    }
    this.send(encodeConnack(client, isSessionPresent, properties))
    if (this.isOver) return
    this.#state = 'connected'
    this.#silentMs = 0
    this.wake()
  }

  get hasRoom(): boolean {
    return this.#state === 'connected' && !this.#isTakenOver && this.flow.hasRoom
  }

  onRoom(): void {
    if (this.hasRoom) this.#requests?.session.onRoom()
  }

  deliver(message: Message, delivery: Delivery): boolean {
    const { totals, traffic, youngMemory } = this.#node
    const to = this.#to
    const outgoing = this.#node.outgoing(message)
    const head = outgoing.head(to.version, delivery)
    const bytes = head.length + outgoing.tail.length
    if (!fits(to, bytes)) {
      totals.messages.too_large++
      return false
    }
    this.wire.push(head)
    if (bytes > head.length) this.wire.push(outgoing.tail, true)
    totals.messages.delivered++
    traffic.onSent(bytes)
    youngMemory?.shortLived(head.length)
    this.flow.charge('fetchBytes', bytes)
    return true
  }

  release(packetId: number): void {
    this.send(encodeAck(this.#to, { type: 'pubrel', packetId, reason: reasons.success }))
  }

  send(packet: Buffer): void {
    this.#node.traffic.onSent(packet.length)
    if (fits(this.#to, packet.length)) this.wire.send(packet)
    else this.end(new MqttError(reasons.packetTooLarge, 'raise your Maximum Packet Size'))
  }

  /** Also for a client whose CONNECT could not be read. */
  get #to(): Receiver {
    if (this.#receiver !== null) return this.#receiver
    return { version: this.#parser.version ?? 4, packetBytesMax: 0, wantsReasonStrings: true }
  }

  onLogInEnded({ cause, text }: LogInEnd): void {
    const reason = cause === 'removed' ? reasons.notAuthorized : reasons.maximumConnectTime
    this.end(new MqttError(this.isConnected ? reason : reasons.notAuthorized, text))
  }

  tick(): void {
    const client = this.#requests?.client
    this.#silentMs += tickMs
    if (client === undefined || !this.isConnected || this.#hasClientLeft) {
      const isLoggingIn =
        this.#state === 'connecting' && client === undefined && !this.#hasClientLeft
      if (this.#silentMs <= (isLoggingIn ? logInMsMax : handshakeTimeoutMs)) return
      if (this.#state !== 'connecting') return this.#close()
      this.end(new MqttError(reasons.serverUnavailable, 'connecting took too long: try again'))
    } else if (client.keepAliveSeconds === 0 || this.flow.isPaused) {
      this.#silentMs = 0
    } else if (this.#silentMs > 1_500 * client.keepAliveSeconds) {
      this.end(new MqttError(reasons.keepAliveTimeout, 'nothing came within the keep-alive'))
    }
  }

  /** Publishes that are under way are still acknowledged, or the client would repeat them. */
  drain(): void {
    if (this.#state === 'new') return this.#close()
    if (this.#state !== 'connected') return this.end(shutdown)
    this.#state = 'draining'
    this.wake()
  }

  handOver(error: MqttError): void {
    if (this.#state !== 'connected') return this.end(error)
    if (this.#isTakenOver) return
    this.#isTakenOver = true
    const check = () => this.#checkInput()
    afterLastPackets(this.#node.services.timers, check, () => this.end(error))
  }

  #checkInput(): Input {
    const isBusy = this.#hasReceived || this.#held !== null || this.#isWaking || this.flow.isPaused
    this.#hasReceived = false
    if (this.isOver) return 'empty'
    if (isBusy) return 'busy'
    return this.#parser.pendingBytes + this.#arrivingBytes > 0 ? 'partial' : 'empty'
  }

  end(error: MqttError): void {
    if (this.isOver) return
    const packet = (this.isConnected ? encodeDisconnect : encodeRefusedConnect)(this.#to, error)
    if (packet !== null && fits(this.#to, packet.length)) this.wire.send(packet)
    this.#node.onEnded(error, this.#logFields)
    this.#close()
  }

  #fail(error: unknown): void {
    if (error instanceof MqttError) return this.end(error)
    const fields = { ...this.#logFields, error }
    this.#node.logger.error(fields, 'a packet failed unexpectedly; its connection was closed')
    this.end(new MqttError(reasons.unspecifiedError, "see the node's log"))
  }

  get #logFields() {
    const actor = this.#requests?.client.actor
    const clientId = (actor ?? this.#receiver)?.clientId?.slice(0, clientIdBytesMax)
    return { remoteHost: (actor ?? this.#peer)?.host, clientId }
  }

  #close(): void {
    if (this.isOver) return
    this.#state = 'closing'
    this.#node.services.admissions.forget(this)
    this.wire.end()
    this.flow.close()
    this.wake()
  }

  #finishIfDue(): void {
    const isEmpty = this.#held === null && this.#parser.pendingBytes === 0
    if (this.#hasClientLeft && (isEmpty || this.#takesPackets)) this.#close()
    if (this.#requests?.isIdle === false) return
    if (this.#state === 'draining') this.end(shutdown)
    if (this.#state !== 'closing') return
    this.#state = 'closed'
    this.#requests?.session.close({
      sendsWill: this.#disconnect?.reason !== reasons.success,
      expirySeconds: this.#disconnect?.sessionExpirySeconds,
    })
  }
}

/** `busy`: bytes have come since the last look, or some wait. `partial`: a packet is incomplete. */
type Input = 'busy' | 'partial' | 'empty'

/**
 * Waits until a connection whose session another has asked for has carried out what its client had
 * sent. A client that connects again at once overtakes its last packets.
 */
function afterLastPackets(timers: Timers, recheck: () => Input, onDone: () => void): void {
  let [waitedMs, quietMs] = [0, 0]
  const check = () => {
    const input = recheck()
    waitedMs += lastPacketsCheckMs
    quietMs = input === 'busy' ? 0 : quietMs + lastPacketsCheckMs
    if (waitedMs >= lastPacketsMsMax || (input !== 'busy' && quietMs >= quietMsMin[input])) onDone()
    else timers.schedule(lastPacketsCheckMs, check)
  }
  timers.schedule(lastPacketsCheckMs, check)
}

// Explains why a client that has not yet reached any broker cannot reach one. The usual mistakes
// are the Kafka port in place of the gRPC port, and a cluster that does not serve the storage API.

import { connect } from 'node:net'
import { SamsaError, withAdvice } from './errors.ts'
import { kafkaProbeTimeoutMs } from './limits.ts'

const whichPort =
  "bootstrap takes addresses of the storage API (samsa.grpc.listener), which 'samsa dev' serves " +
  'on the Kafka port + 10000'

const notServed =
  'does not serve the storage API. A broker serves it only with samsa.grpc.listener and without ' +
  'authorizer.class.name, because this API has no authentication. On a cluster with ACLs, use a ' +
  'Kafka client, or an AMQP client such as amqplib for the workers of a queue'

export class BootstrapCheck {
  readonly #bootstrap: readonly string[]
  /** Whether each address that has failed speaks the Kafka protocol. */
  readonly #isKafka = new Map<string, boolean>()

  constructor(bootstrap: readonly string[]) {
    this.#bootstrap = bootstrap
  }

  /** The error to report for a failed DescribeTopics; not retriable if no address can work. */
  async explain(address: string, error: SamsaError): Promise<SamsaError> {
    const { code, cause } = error
    // Every release with the storage API has this method.
    if (code === 'UNSUPPORTED_VERSION') {
      return new SamsaError(code, `${address} ${notServed}`, { cause })
    }
    if (code !== 'NETWORK_EXCEPTION' && code !== 'REQUEST_TIMED_OUT') return error
    if (!this.#isKafka.has(address)) this.#isKafka.set(address, await speaksKafka(address))
    if (this.#isKafka.get(address) !== true) return withAdvice(error, `Note that ${whichPort}`)
    const retriable = !this.#bootstrap.every((one) => this.#isKafka.get(one) === true)
    const { host, port } = split(address)
    const guess = port + 10_000 <= 65_535 ? `: try ${host}:${port + 10_000}` : ''
    const text = `${address} is a port of the Kafka protocol, but ${whichPort}${guess}`
    return new SamsaError('NETWORK_EXCEPTION', text, { retriable, cause })
  }
}

/** ApiVersions v0 without a client id, which a broker answers before any authentication. */
const correlationId = '53616d73'
const apiVersions = Buffer.from(`0000000a00120000${correlationId}ffff`, 'hex')

function speaksKafka(address: string): Promise<boolean> {
  const { host, port } = split(address)
  if (port > 65_535) return Promise.resolve(false)
  return new Promise((resolve) => {
    const signal = AbortSignal.timeout(kafkaProbeTimeoutMs)
    const socket = connect({ host: host.replace(/^\[|\]$/g, ''), port, signal })
    socket.on('error', () => resolve(false))
    socket.on('close', () => resolve(false))
    socket.once('data', (response: Buffer) => {
      resolve(response.toString('hex', 4, 8) === correlationId)
      socket.destroy()
    })
    socket.write(apiVersions)
  })
}

function split(address: string): { host: string; port: number } {
  const colon = address.lastIndexOf(':')
  return { host: address.slice(0, colon), port: Number(address.slice(colon + 1)) }
}

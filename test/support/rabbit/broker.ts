// What RabbitMQ's clients see of the system under test, be it Samsa or RabbitMQ. Its user is guest,
// with the password guest.

export interface BrokerNode {
  /** This and the next two are `host:port`. */
  readonly amqp: string
  readonly stomp: string
  readonly management: string
  readonly stompWebSocketUrl: string
  readonly pid: number
}

export interface Broker {
  readonly nodes: readonly BrokerNode[]
  close(): Promise<void>
}

/** Counts on from the first node after the last, so that a scenario runs on any number of them. */
export function nodeAt({ nodes }: Broker, index: number): BrokerNode {
  return nodes[index % nodes.length] as BrokerNode
}

export function amqpUrl(address: string): string {
  return `amqp://guest:guest@${address}`
}

export function hostAndPort(address: string): { host: string; port: number } {
  const [host = '', port] = address.split(':')
  return { host, port: Number(port) }
}

/** A request to the management API, as in `manage(node, 'GET queues/%2F')`. */
export async function manage(node: BrokerNode, request: string, body?: unknown) {
  const [method = '', path] = request.split(' ')
  const response = await fetch(`http://${node.management}/api/${path}`, {
    method,
    headers: { authorization: `Basic ${btoa('guest:guest')}`, 'content-type': 'application/json' },
    ...(body !== undefined && { body: JSON.stringify(body) }),
  })
  const text = await response.text()
  return { status: response.status, body: text === '' ? undefined : (JSON.parse(text) as unknown) }
}

// Where a server accepts connections.

export interface Address {
  readonly host: string
  readonly port: number
}

/** host:port; IPv6 addresses are put in brackets. */
export function addressText({ host, port }: Address): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}

/** RocketMQ's clients with the VIP channel connect so far below the port that they are told. */
export const vipPortsBelow = 2

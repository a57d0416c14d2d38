// Headers of the PROXY protocol, as load balancers write them.

/** Version 1. The client has the port 40000, and has connected to port 443. */
export function textHeader(host: string): Buffer {
  const [family, balancer] = host.includes(':') ? ['TCP6', '2001:db8::1'] : ['TCP4', '192.0.2.1']
  return Buffer.from(`PROXY ${family} ${host} ${balancer} 40000 443\r\n`)
}

/** Version 2, from its two bytes for command and family, and the rest in hex. */
export function binaryHeader(command: number, family: number, hex = ''): Buffer {
  const rest = Buffer.from(hex.replaceAll(' ', ''), 'hex')
  const start = Buffer.from([command, family, rest.length >> 8, rest.length & 0xff])
  return Buffer.concat([Buffer.from('0d0a0d0a000d0a515549540a', 'hex'), start, rest])
}

/** Version 2 for an IPv4 address, with the ports of `textHeader` and an optional field. */
export function binaryHeaderOf(host: string): Buffer {
  const from = Buffer.from(host.split('.').map(Number)).toString('hex')
  return binaryHeader(0x21, 0x11, `${from} c0000201 9c40 01bb 04 0002 0000`)
}

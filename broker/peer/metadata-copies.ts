// Serves this node's copy of the metadata to other nodes, and fetches theirs.

import { Readable, type Writable } from 'node:stream'
import type { ServerWritableStream } from '@grpc/grpc-js'
import { setTimeout } from '@samsa/base/timers'
import { copyOfParts, copyParts, type MetadataCopy } from '@samsa/controller/recovery/copy'
import { type Address, addressText } from '@samsa/proto/address'
import { openServerStream } from '@samsa/proto/grpc/calls'
import type { NodeCredentials } from '@samsa/proto/grpc/credentials'
import { MetadataCopies, type ReadRequest } from '@samsa/proto/grpc/gen/metadata-copies'
import { grpcJs } from '@samsa/proto/grpc/grpc-js'
import { channelOptions } from '@samsa/proto/grpc/options'
import { status } from '@samsa/proto/grpc/status-codes'
import type { GrpcServer } from './grpc-server.ts'

const silenceMaxMs = 10_000
/** A partition takes about 130 bytes. */
const copyBytesMax = 1024 * 1024 * 1024

const encoded = (part: Buffer) => part
const read = { ...MetadataCopies.read, responseSerialize: encoded, responseDeserialize: encoded }

/** If `copy` rejects, the caller is told why. */
export function serveMetadataCopy(server: GrpcServer, copy: () => Promise<MetadataCopy>): void {
  const send = (call: ServerWritableStream<ReadRequest, Buffer>) => {
    // A caller that has gone is no error here.
    call.on('error', () => {})
    copy().then(
      (found) => Readable.from(copyParts(found)).pipe(call as Writable),
      ({ message }: Error) => call.emit('error', { code: status.UNAVAILABLE, details: message }),
    )
  }
  server.add({ read }, { read: send })
}

export async function fetchMetadataCopy(
  address: Address,
  credentials: NodeCredentials,
): Promise<MetadataCopy> {
  const client = new (grpcJs().Client)(addressText(address), credentials(null), channelOptions)
  const stream = openServerStream(client, read, {})
  const silence = setTimeout(() => stream.destroy(new Error('no answer')), silenceMaxMs)
  try {
    const parts: Buffer[] = []
    let bytes = 0
    for await (const part of stream as AsyncIterable<Buffer>) {
      silence.refresh()
      bytes += part.length
      if (bytes > copyBytesMax) throw new Error(`its copy has more than ${copyBytesMax} bytes`)
      parts.push(part)
    }
    return copyOfParts(Buffer.concat(parts))
  } finally {
    clearTimeout(silence)
    // Cancelling is reported as one more error.
    stream.on('error', () => {}).cancel()
    client.close()
  }
}

// Inter-node and storage API messages, through every generated decoder and through our own: those
// for Raft and for the controller's appends, requests and responses.

import { decodeAppend, decodeStreamAppends } from '@samsa/broker/protocols/grpc/append-decoding'
import { batchOfRecords } from '@samsa/broker/protocols/grpc/records-to-batch'
import { methods } from '@samsa/controller/methods'
import * as controller from '@samsa/proto/grpc/gen/controller'
import * as health from '@samsa/proto/grpc/gen/health'
import * as raft from '@samsa/proto/grpc/gen/raft'
import * as reflection from '@samsa/proto/grpc/gen/reflection'
import * as replication from '@samsa/proto/grpc/gen/replication'
import * as status from '@samsa/proto/grpc/gen/status'
import * as storage from '@samsa/proto/grpc/gen/storage'
import * as transactions from '@samsa/proto/grpc/gen/transactions'
import { DecodeError } from '@samsa/proto/wire/errors'
import type { Reader } from '@samsa/proto/wire/reader'
import { fromWire } from '@samsa/raft/grpc/wire'
import { mutate } from '../engine/mutate.ts'
import { BrokenPromiseError, mayRefuse, type Target } from '../engine/target.ts'
import { dictionary } from '../generate/dictionary.ts'
import { generate } from '../generate/from-schema.ts'
import { protobufMessage } from '../generate/protobuf.ts'

interface GrpcCodec {
  encode(value: unknown): { finish(): Uint8Array }
  decode(bytes: Uint8Array): unknown
}

const files = [controller, health, raft, reflection, replication, status, storage, transactions]
const generated = files.flatMap((file) => Object.values(file).filter(isCodec))

function isCodec(value: unknown): value is GrpcCodec {
  return typeof (value as Partial<GrpcCodec>).decode === 'function'
}

const rules = { batchBytesMax: 1 << 20, nowMs: 1_700_000_000_000 }
const remote = Object.values(methods)

/** The decoders; an input's first two bytes select one. */
const readers: readonly ((bytes: Buffer) => unknown)[] = [
  ...generated.map((codec) => (bytes: Buffer) => codec.encode(codec.decode(bytes)).finish()),
  (bytes) => fromWire(raft.PeerMessage.decode(bytes)),
  decodeAppend,
  decodeStreamAppends,
  (bytes) => batchOfRecords(bytes, rules),
  ...remote.map((codec) => (bytes: Buffer) => onlyDecodeError(() => codec.arguments.decode(bytes))),
  ...remote.map((codec) => (bytes: Buffer) => onlyDecodeError(() => codec.result.decode(bytes))),
]

const remoteTypes = remote
  .flatMap((codec) => [codec.arguments, codec.result])
  .map((codec) => ({ decode: (reader: Reader) => codec.read(reader) }))

export const grpcMessages: Target = {
  name: 'grpc-messages',
  shortRuns: 1_000,
  async open() {
    return {
      make(random) {
        const bytes = random.chance(0.6)
          ? protobufMessage(random)
          : generate(random, random.pick(remoteTypes), 0, dictionary)
        const reader = Buffer.from([0, random.integer(0, readers.length - 1)])
        return Buffer.concat([reader, random.chance(0.5) ? mutate(random, bytes) : bytes])
      },
      run(input) {
        if (input.length < 2) return
        const read = readers[input.readUInt16BE(0) % readers.length]
        mayRefuseSoundly(() => read?.(input.subarray(2)))
      },
      close: () => Promise.resolve(),
    }
  },
}

/**
 * Generated code rejects input with plain errors; error types that indicate a bug do not count as
 * rejections. Invalid UTF-8 is rejected with the platform's TypeError.
 */
function mayRefuseSoundly(read: () => unknown): void {
  try {
    read()
  } catch (error) {
    const isText = (error as NodeJS.ErrnoException).code === 'ERR_ENCODING_INVALID_ENCODED_DATA'
    const isMistake = !isText && (error instanceof TypeError || error instanceof ReferenceError)
    const isTooDeep = error instanceof RangeError && /call stack/.test(error.message)
    const isOurs = error instanceof BrokenPromiseError
    if (isMistake || isTooDeep || isOurs) throw error
  }
}

/** Messages between controllers may be rejected only with DecodeError. */
function onlyDecodeError(read: () => unknown): void {
  try {
    mayRefuse([DecodeError], read)
  } catch (error) {
    throw new BrokenPromiseError('refused by another error than DecodeError', { cause: error })
  }
}

// The entry of the bucket's thread: checks keys, puts objects into their envelope and takes them
// out of it, and calls the store.

import { parentPort, workerData } from 'node:worker_threads'
import { assertNever } from '../../../runtime/assert.ts'
import { freeBuffer } from '../../../runtime/free-buffer.ts'
import { lowerThreadPriority } from '../../../runtime/thread-priority.ts'
import type { BucketAccess } from '../config.ts'
import { ObjectError } from './bucket.ts'
import { Envelope, keyIdOf } from './envelope.ts'
import { checkKey, checkPrefix, isKey } from './keys.ts'
import {
  asBuffer,
  type Call,
  type FromBucketThread,
  forTransfer,
  messageOf,
  type ToBucketThread,
} from './messages.ts'
import { openStore } from './open-store.ts'
import type { Store } from './store.ts'

const access = workerData as BucketAccess
const envelope = new Envelope(access.keyFile)
let opened: Promise<Store> | undefined

async function put(store: Store, key: string, parts: readonly Buffer[]) {
  let sealed = parts
  try {
    checkKey(key)
    sealed = await envelope.seal(key, parts)
    if (access.keyFile !== null) parts.forEach(freeBuffer)
    const keyId = keyIdOf(sealed[0] ?? Buffer.alloc(0))
    await store.put(key, sealed)
    return keyId || undefined
  } finally {
    sealed.forEach(freeBuffer)
  }
}

async function get(store: Store, key: string): Promise<Buffer | null> {
  checkKey(key)
  const stored = await store.get(key)
  if (stored === null) return null
  const content = await envelope.open(key, stored)
  if (content.buffer !== stored.buffer) freeBuffer(stored)
  return content
}

async function verify(store: Store, key: string): Promise<string | null> {
  checkKey(key)
  const stored = await store.get(key)
  if (stored === null) return null
  const content = await new Envelope(access.keyFile).open(key, stored)
  const keyId = keyIdOf(stored)
  if (content.buffer !== stored.buffer) freeBuffer(content)
  freeBuffer(stored)
  return keyId
}

async function run(store: Store, call: Call): Promise<unknown> {
  switch (call.type) {
    case 'put':
      return put(store, call.key, call.parts.map(asBuffer))
    case 'get':
      return get(store, call.key)
    case 'verify':
      return verify(store, call.key)
    case 'keyIds':
      return envelope.keyIds()
    case 'list':
      checkPrefix(call.prefix)
      return store.list(call.prefix, call.after)
    case 'remove':
      call.keys.forEach(checkKey)
      return store.remove(call.keys)
    case 'inspect':
      checkKey(call.key)
      return store.inspect?.(call.key) ?? []
    case 'versioning':
      return store.versioning?.() ?? 'off'
    default:
      return assertNever(call)
  }
}

function send(response: FromBucketThread, moved: ArrayBuffer[] = []): void {
  parentPort?.postMessage(response, moved)
}

async function serve({ id, call }: ToBucketThread): Promise<void> {
  try {
    opened ??= openStore(access, isKey)
    const result = await run(await opened, call)
    if (!(result instanceof Uint8Array)) return send({ id, type: 'done', result })
    const { parts, moved } = forTransfer([result])
    send({ id, type: 'done', result: parts[0] }, moved)
  } catch (error) {
    const object = error instanceof ObjectError ? { key: error.key, defect: error.defect } : null
    send({ id, type: 'failed', message: messageOf(error), object })
  }
}

lowerThreadPriority()
// `serve` answers with its errors.
parentPort?.on('message', (message: ToBucketThread) => void serve(message))

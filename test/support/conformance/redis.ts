// A Redis for BullMQ that syncs every write. The caller stops it, and removes its folder.

import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { installed } from './installed.ts'
import { freePort } from './ports.ts'
import { ServerProcess } from './server-process.ts'

export async function startRedis() {
  const [host, port, dir] = ['127.0.0.1', await freePort(), mkdtempSync(join(tmpdir(), 'redis-'))]
  const settings = { bind: host, port, dir, save: '', appendonly: 'yes', appendfsync: 'always' }
  const args = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, String(value)])
  const redis = new ServerProcess(installed('redis', 'bin/redis-server'), args, join(dir, 'log'))
  await redis.ready(() => redis.stdout.includes('Ready to accept'), {
    what: 'Redis',
    timeoutMs: 30_000,
  })
  return { redis, dir, connection: { host, port } }
}

// Mosquitto on loopback: the scenarios are checked against it, and the bench compares with it.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { installed, isInstalled } from '../conformance/installed.ts'
import { freePort } from '../conformance/ports.ts'
import { run } from '../conformance/processes.ts'
import { readyTimeoutMs } from '../conformance/server.ts'
import { ServerProcess } from '../conformance/server-process.ts'
import { type Broker, deniedName, host, user } from './broker.ts'

export async function startMosquitto({
  hasRights = true,
  rights = [`topic deny ${deniedName}`, 'pattern #', 'pattern $own/#'] as readonly string[],
  users = [user],
  lines: more = [] as readonly string[],
} = {}): Promise<Broker & { readonly config: string }> {
  if (!isInstalled('mosquitto')) throw new Error('Mosquitto is missing: npm run setup -- mqtt')
  const port = await freePort()
  const dir = mkdtempSync(join(tmpdir(), 'mosquitto-'))
  const write = (name: string, lines: readonly string[]) => {
    writeFileSync(join(dir, name), `${lines.join('\n')}\n`, { mode: 0o600 })
    return join(dir, name)
  }
  const passwords = write(
    'passwords',
    users.map((one) => `${one.username}:${one.password}`),
  )
  await run(installed('mosquitto', 'bin/mosquitto_passwd'), ['-U', passwords])
  const config = write('mosquitto.conf', [
    `listener ${port} ${host}`,
    `user ${userInfo().username}`,
    'allow_anonymous true',
    `password_file ${passwords}`,
    ...(hasRights ? [`acl_file ${write('rights', rights)}`] : []),
    'connection_messages false',
    'set_tcp_nodelay true',
    // By default it drops what exceeds 1,000 messages for one client.
    'max_queued_messages 1000000',
    ...more,
  ])
  const start = async () => {
    const program = installed('mosquitto', 'sbin/mosquitto')
    const started = new ServerProcess(program, ['-c', config], join(dir, 'log'))
    let log = ''
    started.child.stderr?.on('data', (chunk: Buffer) => (log += chunk.toString()))
    await started.ready(() => /\d running/.test(log), {
      what: 'Mosquitto',
      timeoutMs: readyTimeoutMs,
    })
    return started
  }
  let server = await start()
  return {
    isMosquitto: true,
    config,
    ports: [port],
    pids: () => [server.pid],
    async restart() {
      await server.stop()
      server = await start()
    },
    async close() {
      await server.kill9()
      rmSync(dir, { recursive: true, force: true })
    },
  }
}

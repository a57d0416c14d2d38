// examples/debezium, by the commands of its README: a snapshot and the changes of a PostgreSQL
// table reach a topic, and so does a change that was made while the worker was stopped.

import { chownSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { startCluster } from '../../support/conformance/cluster.ts'
import { Example } from '../../support/conformance/example.ts'
import { installed } from '../../support/conformance/installed.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { postgresBinDir } from '../../support/conformance/postgres.ts'
import { run } from '../../support/conformance/processes.ts'
import { samsa } from '../../support/conformance/samsa-cli.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { waitFor } from '../../support/conformance/wait.ts'

const nobody = 65_534

/** PostgreSQL refuses to run as root. */
function launcherOfDatabase(dir: string): string[] {
  if (process.getuid?.() !== 0) return []
  chownSync(dir, nobody, nobody)
  return ['setpriv', `--reuid=${nobody}`, `--regid=${nobody}`, '--clear-groups']
}

/** Null for a tombstone. */
function changeOf(line: string): unknown {
  if (!line.startsWith('{')) return null
  const { op, after } = JSON.parse(line) as { op: string; after: unknown }
  return { op, after }
}

conformanceSuite('examples/debezium', ['java', 'debezium', 'postgres'], () => {
  it('streams a table, and resumes after a restart', { timeout: 900_000 }, async () => {
    const cluster = await startCluster()
    onTestFinished(() => cluster.close())
    const env = {
      SAMSA_BOOTSTRAP_SERVER: cluster.bootstrap,
      PGPORT: String(await freePort()),
      CONNECT_PORT: String(await freePort()),
      // Starts fastest on a busy machine.
      JAVA_TOOL_OPTIONS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1',
    }
    const bin = postgresBinDir() ?? ''
    const links = { target: installed('debezium', 'target') }
    const example = new Example('debezium', { env, path: [bin], links })
    const psql = (sql: string, allowFailure = false) =>
      run(join(bin, 'psql'), ['-h', '127.0.0.1', '-U', 'postgres', '-c', sql], {
        env,
        allowFailure,
      })

    example.start('./database.sh', launcherOfDatabase(example.dir))
    const worker = example.start('./worker.sh')
    const isUp = async () => (await psql('SELECT 1', true)).code === 0
    await waitFor(isUp, { what: 'PostgreSQL', timeoutMs: 120_000, everyMs: 500 })
    await example.run('shop.sql')
    await example.run('curl')
    await example.run('until samsa')
    await example.run('UPDATE')
    expect((await example.run('-n 5')).map(changeOf)).toEqual([
      { op: 'r', after: { id: 1, item: 'tea', quantity: 2 } },
      { op: 'c', after: { id: 2, item: 'coffee', quantity: 1 } },
      { op: 'u', after: { id: 2, item: 'coffee', quantity: 5 } },
      { op: 'd', after: null },
      null,
    ])

    await worker.interrupt()
    await psql("INSERT INTO orders VALUES (3, 'cocoa', 4)")
    example.start('./worker.sh')
    const changes = async () => {
      const args = ['consume', 'shop.public.orders', '--from-beginning', '--until-end']
      return (await samsa(args, { env })).stdout.toString().split('\n').slice(0, -1).map(changeOf)
    }
    await expect
      .poll(changes, { timeout: 400_000, interval: 2_000 })
      .toContainEqual({ op: 'c', after: { id: 3, item: 'cocoa', quantity: 4 } })
    // Debezium may repeat changes, but a second snapshot would mean that its position was lost.
    expect(await changes()).not.toContainEqual({
      op: 'r',
      after: expect.objectContaining({ id: 2 }),
    })
  })
})

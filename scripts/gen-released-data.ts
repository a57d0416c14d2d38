// Writes the fixtures for the tests of released data: for each layout below, the data directory
// that the released program (test/support/month/program.ts) leaves after kill -9, and for each
// archive its contents, as its own release reads them. Existing files are never changed.

import { randomBytes } from 'node:crypto'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { brotliCompressSync } from 'node:zlib'
import { run } from '../test/support/conformance/processes.ts'
import { DevCluster } from '../test/support/month/dev-cluster.ts'
import { type Program, releasedCommit, releasedProgram } from '../test/support/month/program.ts'
import { contentOf } from '../test/support/released/content.ts'
import {
  allReleasedData,
  folderOf,
  placeholder,
  releasedDataDir,
  replaceIn,
  unpack,
} from '../test/support/released/data-directory.ts'
import { fill } from '../test/support/released/fill.ts'

interface Layout {
  readonly nodes: number
  /** Lines for the server.properties of each node, beyond those of `samsa dev`. */
  readonly configs: readonly string[]
}

const keyFile = 'keys'
const layouts: Record<string, Layout> = {
  'three-nodes': { nodes: 3, configs: [] },
  'encrypted-with-acls': {
    nodes: 1,
    configs: [
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users=User:ANONYMOUS',
      'samsa.log.encryption.enable=true',
      `samsa.log.encryption.key.file=${placeholder}/${keyFile}`,
    ],
  },
}

async function makeArchive(program: Program, { nodes, configs }: Layout, archive: string) {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-released-'))
  const cluster = await DevCluster.make(nodes, folder)
  try {
    await cluster.start(program, nodes)
    if (configs.length > 0) {
      await cluster.stop()
      writeFileSync(
        join(cluster.dataDir, keyFile),
        `first = ${randomBytes(32).toString('base64')}\n`,
      )
      cluster.configure(configs.map((line) => line.replaceAll(placeholder, cluster.dataDir)))
      await cluster.start(program, nodes)
    }
    await fill(cluster.addressOf(1))
    await cluster.kill9()
    for (const file of cluster.configFiles) replaceIn(file, cluster.dataDir, placeholder)
    await run('tar', ['-czf', archive, '-C', folder, 'data'])
  } finally {
    await cluster.close()
    rmSync(folder, { recursive: true, force: true })
  }
}

for (const [name, layout] of Object.entries(layouts)) {
  const archive = join(releasedDataDir, releasedCommit, `${name}.tar.gz`)
  if (!existsSync(archive)) await makeArchive(await releasedProgram(), layout, archive)
}
for (const data of allReleasedData()) {
  const file = data.archive.replace(/\.tar\.gz$/, '.json.br')
  if (existsSync(file)) continue
  const { dataDir, nodes } = unpack(data)
  const cluster = await DevCluster.make(nodes, folderOf(dataDir))
  try {
    await cluster.start(await releasedProgram(dirname(data.name)), nodes)
    const content = brotliCompressSync(JSON.stringify(await contentOf(cluster.addressOf(1))))
    writeFileSync(file, content)
    console.log(`gen released-data: ${data.name}, ${content.length} bytes of content`)
  } finally {
    await cluster.close()
    rmSync(folderOf(dataDir), { recursive: true, force: true })
  }
}

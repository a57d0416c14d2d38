// Writes test/vectors/rights-4.3.1.jsonl.br: Apache Kafka's responses for every API, version and
// principal of test/support/rights. Starts a broker from the jars of `npm run setup -- java`.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { brotliCompressSync } from 'node:zlib'
import { repositoryDir } from '../test/support/conformance/target.ts'
import { startKafkaOfRights } from '../test/support/rights/kafka.ts'
import { servedApis } from '../test/support/rights/matrix.ts'

const kafka = await startKafkaOfRights()
try {
  const lines: string[] = []
  for (const api of servedApis) {
    for (const row of await kafka.matrix.rows(api)) lines.push(JSON.stringify(row))
    console.log(`gen rights: ${api}, ${Math.round(performance.now() / 1000)} s`)
  }
  const packed = brotliCompressSync(`${lines.join('\n')}\n`)
  const file = join(repositoryDir, 'test/vectors/rights-4.3.1.jsonl.br')
  writeFileSync(file, packed)
  console.log(`gen rights: ${lines.length} rows, ${packed.length} bytes in ${file}`)
} finally {
  await kafka.close()
}

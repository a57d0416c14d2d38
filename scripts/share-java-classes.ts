// Second half of `npm run setup -- java`: runs a Kafka tool that uses every kind of client (admin,
// producer, consumer), and archives its loaded classes in .cache/kafka/tools.jsa for all other
// tools. A short-lived tool spends much of its time loading classes, and the suites run hundreds
// of tools.
// See `java -XX:ArchiveClassesAtExit`.

import { existsSync, rmSync, statSync } from 'node:fs'
import { startCluster } from '../test/support/conformance/cluster.ts'
import { javaArguments, javaClassesFile } from '../test/support/conformance/java.ts'
import { run } from '../test/support/conformance/processes.ts'
import { kafkaLibsDir } from '../test/support/conformance/target.ts'

const tool = 'org.apache.kafka.tools.EndToEndLatency'

/** The JVM refuses an archive created from other jars. */
function isThere(): boolean {
  return (
    existsSync(javaClassesFile) &&
    statSync(javaClassesFile).mtimeMs > statSync(kafkaLibsDir).mtimeMs
  )
}

async function make(): Promise<void> {
  rmSync(javaClassesFile, { force: true })
  const cluster = await startCluster()
  try {
    const [records, acks, recordBytes] = ['10', 'all', '100']
    const args = [cluster.bootstrap, 'latency', records, acks, recordBytes]
    await run('java', [`-XX:ArchiveClassesAtExit=${javaClassesFile}`, ...javaArguments(tool, args)])
  } finally {
    await cluster.close()
  }
}

if (!isThere()) await make()
console.log(`setup java: the classes of Kafka's tools are in ${javaClassesFile}`)

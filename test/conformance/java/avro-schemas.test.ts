// Generated pairs of Avro schemas, here and in Apache Avro's Java library. With
// SAMSA_AVRO_VECTORS=write, the first of Java's answers become the vectors of `npm test`.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { brotliCompressSync } from 'node:zlib'
import { expect, it } from 'vitest'
import { Random } from '../../simulation/shared/random.ts'
import { java } from '../../support/conformance/java.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { cacheDir, repositoryDir } from '../../support/conformance/target.ts'
import { freshSeed } from '../../support/fresh-seed.ts'
import { avroResponse, avroVectorsFile, randomAvro } from '../../support/schemas/avro.ts'
import { similar } from '../../support/schemas/similar.ts'

const program = join(repositoryDir, 'test/java/avro/AvroVerdicts.java')

conformanceSuite("Avro schemas in Apache Avro's Java library", ['java'], () => {
  it('are refused, printed and found compatible as here', async () => {
    const random = new Random(freshSeed)
    const pairs = Array.from({ length: 5_000 }, () => similar(random, randomAvro).join('\t'))
    const jarDirs = [join(cacheDir, 'kafka/avro')]
    const { stdout } = await java(program, [], { input: pairs.join('\n'), jarDirs })
    const responses = stdout.toString().split('\n')
    for (const [at, pair] of pairs.entries()) {
      expect(avroResponse(pair.split('\t')), `seed ${freshSeed}: ${pair}`).toBe(responses[at])
    }
    for (const verdict of ['\tCOMPATIBLE', '\tINCOMPATIBLE', '\tINVALID']) {
      expect(responses.filter((one) => one.endsWith(verdict)).length).toBeGreaterThan(500)
    }
    if (process.env['SAMSA_AVRO_VECTORS'] === 'write') {
      const lines = pairs.slice(0, 300).map((pair, at) => `${pair}\t${responses[at]}`)
      writeFileSync(avroVectorsFile, brotliCompressSync(lines.join('\n')))
    }
  })
})

// Requests of the schema registry's API to a real node. Kafka's protocol carries them, as it lets
// any bytes through.

import { startTestNode } from '../../support/node.ts'
import { mutate } from '../engine/mutate.ts'
import { BrokenPromiseError, type Target } from '../engine/target.ts'

const offer = {
  schema: '"int"',
  schemaType: 'AVRO',
  references: [],
  metadata: { tags: { a: ['b'] }, properties: { k: 'v' }, sensitive: ['k'] },
  ruleSet: { domainRules: [{ name: 'r', params: { a: 'b' } }] },
}
const samples: readonly (readonly [string, object?])[] = [
  ['POST /subjects/s/versions?normalize=true', offer],
  [
    'POST /subjects/t/versions',
    { ...offer, references: [{ name: 'n', subject: 's', version: 1 }] },
  ],
  ['POST /contexts/.c/subjects/s/versions', { ...offer, id: 5, version: 2 }],
  ['POST /subjects/s?deleted=true', offer],
  ['POST /compatibility/subjects/s/versions/latest?verbose=true', offer],
  ['PUT /config/s', { compatibility: 'FULL', alias: '', defaultRuleSet: offer.ruleSet }],
  ['PUT /mode/:.c:?force=true', { mode: 'IMPORT' }],
  ['GET /schemas?subjectPrefix=:*:&offset=1&limit=2'],
  ['GET /schemas/ids/1/versions?subject=s'],
  ['GET /subjects/s/metadata?key=k&value=v'],
  ['DELETE /subjects/t/versions/1'],
  ['DELETE /subjects/t?permanent=true'],
]
const oddValues = [null, true, -1, 2 ** 31 - 1, '', '__proto__', ':.', '\ud800', [], [null], {}]

export const registry: Target = {
  name: 'registry',
  shortRuns: 200,
  async open() {
    const node = await startTestNode()
    const client = await node.connect()
    return {
      make(random) {
        const [route, json = {}] = random.pick(samples)
        const odd = (_: string, value: unknown) =>
          random.integer(0, 15) === 0 ? structuredClone(random.pick(oddValues)) : value
        const input = Buffer.from(`${route} ${JSON.stringify(json, odd)}`)
        return random.integer(0, 1) === 0 ? input : mutate(random, input)
      },
      async run(input) {
        const [method = '', url = ''] = input.toString('latin1', 0, 10_000).split(' ', 2)
        const samsaRegistry = { method, url, body: input.subarray(method.length + url.length + 2) }
        const request = { includeClusterAuthorizedOperations: false, samsaRegistry }
        const response = (await client.send('describeCluster', 2, request)).samsaRegistry
        if (response === null || response.status >= 500)
          throw new BrokenPromiseError(String(response?.body))
      },
      close: () => node.close(),
    }
  },
}

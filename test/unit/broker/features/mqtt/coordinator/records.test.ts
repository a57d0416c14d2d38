// The stored format of sessions. Clusters hold such records: never adapt them to the code.

import { expect, it } from 'vitest'
import { Cluster } from '../../../../../simulation/mqtt/cluster.ts'
import { Device, message } from '../../../../../simulation/mqtt/device.ts'

const actor = '"actor":{"clientId":"d","principal":"User:a","host":"host","listener":"MQTT"}'
const options = '"noLocal":true,"retainAsPublished":false,"retainHandling":0,"identifier":7'
const place = '"place":{"topicId":"mqtt","partition":1}'
const share = `"filter":"$share/g/b","qos":1,${options},"block":1`
const ofClient = {
  '["positions"]': '{"0":0,"1":2}',
  '["session","client:d"]': `{"version":1,"offered":{"1":4},"backlog":[
    {"kind":"retained","filters":["a"],"after":"","positions":{"1":1}},
    {"kind":"range","source":"1","from":2,"to":3,"version":1}]}`,
  '["subscription","client:d","a"]': `{"filter":"a","qos":2,${options},"since":1}`,
  '["subscription","client:d","$share/g/b"]': `{${share},"since":1}`,
  '["member","client:d","d"]': `{${actor},"share":null,"epoch":1,"leftAtMs":0,"expirySeconds":60,
    "connection":{"nodeId":0,"incarnationId":"gone","attachmentId":1,"isPresent":false},
    "will":{"name":"c","qos":1,"retain":true,"base64":"d2lsbA==","delaySeconds":0,
      "properties":{"contentType":"text"},"correlation":"aWQ="}}`,
  '["inFlight","client:d","d"]': `{"retainedAt":{},"received":[1],
    "sent":[{"packetId":9,"qos":1,"retain":false,"at":["1",1],"serial":1}]}`,
  '["outbox",1]': `{"serial":1,${place},"clientId":"d","packetId":1,"timestampMs":0,
    "message":{"name":"a","qos":2,"retain":false,"base64":"b25jZQ=="}}`,
  '["batch","mqtt",1]': `{${place},"producerId":99,"afterOffset":-1,"lastSerial":1}`,
  '["leaving","$share/g/x","e",1]': '{"key":"$share/g/x","member":{"clientId":"e","epoch":1}}',
  '["unknown"]': '1',
}

it('continues from stored records of every type', async () => {
  const cluster = new Cluster(1)
  const records = cluster.shards[2]?.records ?? new Map()
  for (const [key, value] of Object.entries(ofClient)) {
    records.set(key, { key: Buffer.from(key), value: Buffer.from(value) })
  }
  for (const text of ['retained', 'in flight', 'queued', 'done', 'new']) {
    cluster.topics.append(message('a', text, 1, text === 'retained'), '', 0)
  }
  await cluster.run(4_000)
  const device = new Device(cluster, 'd')
  device.publishing.set(1, message('a', 'once', 2))
  device.connect(1)
  await cluster.run(1_000)
  cluster.topics.append(message('b', 'shared'), '', 0)
  await cluster.run(1_000)
  expect(device.got).toMatchObject([
    { text: 'in flight', packetId: 9, dup: true, identifiers: [7] },
    { text: 'retained', retain: true },
    { text: 'queued' },
    { text: 'new' },
    { text: 'shared', packetId: 32_896 },
  ])
  const properties = { contentType: 'text', correlationData: Buffer.from('id') }
  expect(cluster.topics.log(1).slice(5)).toMatchObject([
    message('a', 'once', 2),
    { ...message('c', 'will', 1, true), properties },
  ])
  const left = [...records.keys()].filter((key) => /outbox|batch|leaving|unknown/.test(key))
  expect(left).toEqual(['["unknown"]'])
})

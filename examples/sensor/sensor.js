// A simulated thermometer. Publishes a reading every second until Ctrl-C.

import { connectAsync } from 'mqtt'

const room = process.argv[2] ?? 'kitchen'
const status = `sensors/${room}/status`
// A retained message is also sent to clients that subscribe later.
const retained = { qos: 1, retain: true }

const client = await connectAsync(process.env.MQTT_URL ?? 'mqtt://localhost:1883', {
  clientId: `thermometer-${room}`,
  // The broker publishes this will if the connection ends without a DISCONNECT packet.
  will: { topic: status, payload: 'offline', ...retained },
})
client.on('error', (error) => console.error(error.message))

// The client reconnects by itself, and must then replace the will.
client.on('connect', () => client.publish(status, 'online', retained))
await client.publishAsync(status, 'online', retained)

setInterval(() => {
  const celsius = Math.round(200 + 20 * Math.random()) / 10
  client.publish(`sensors/${room}/temperature`, JSON.stringify({ celsius }), { qos: 1 })
  console.log(`published ${celsius} °C`)
}, 1000)

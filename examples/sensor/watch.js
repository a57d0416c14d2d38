// Prints the messages of all sensors until Ctrl-C.

import { connectAsync } from 'mqtt'

const client = await connectAsync(process.env.MQTT_URL ?? 'mqtt://localhost:1883')
client.on('error', (error) => console.error(error.message))
client.on('message', (name, payload) => console.log(name, payload.toString()))
await client.subscribeAsync('sensors/#', { qos: 1 })

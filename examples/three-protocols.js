// A sensor publishes by MQTT, and a RabbitMQ client receives the reading. Run `npm start` first.
// The reading is also a record of the Kafka topic `mqtt`.

import amqp from 'amqplib'
import mqtt from 'mqtt'

const rabbit = await amqp.connect(process.env.AMQP_URL ?? 'amqp://127.0.0.1:5672')
const channel = await rabbit.createChannel()
const sensor = await mqtt.connectAsync(process.env.MQTT_URL ?? 'mqtt://127.0.0.1:1883')

// An MQTT topic becomes a routing key of the exchange amq.topic, with dots for slashes.
await channel.assertQueue('readings')
await channel.bindQueue('readings', 'amq.topic', 'home.#')
await sensor.publishAsync('home/kitchen', '21.5', { qos: 1 })
const message = await channel.get('readings', { noAck: true })
console.log(`AMQP received ${message.fields.routingKey}: ${message.content}`)

await sensor.endAsync()
await rabbit.close()

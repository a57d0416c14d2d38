// The release of RabbitMQ whose behaviour Samsa follows. Clients and tools refuse a low one.

export const rabbitMqVersion = '4.2.5'

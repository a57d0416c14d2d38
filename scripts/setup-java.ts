// `npm run setup -- java`: fetches Apache Kafka's jars, then archives the classes of its tools.

await import('./setup-kafka-jars.ts')
await import('./share-java-classes.ts')

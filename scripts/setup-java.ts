// `npm run setup -- java`: fetches Apache Kafka's jars, then archives the classes of its tools.
// Also installs Debezium and PostgreSQL.

await import('./setup-kafka-jars.ts')
await import('./share-java-classes.ts')
await import('./setup-debezium.ts')

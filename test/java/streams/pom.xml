<?xml version="1.0" encoding="UTF-8"?>
<!--
  Kafka Streams, for the application that the conformance suite runs. Nothing is built from this file;
  scripts/setup-kafka-jars.ts copies what it adds to the jars of ../pom.xml into .cache/kafka/streams.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.samsa.test</groupId>
  <artifactId>streams</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-streams</artifactId>
      <version>4.3.1</version>
    </dependency>
  </dependencies>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<!--
  Spring Boot, for the application that the conformance suite runs. Nothing is built from this file;
  scripts/setup-rabbit.ts copies its jars into .cache/rabbit/spring.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-dependencies</artifactId>
    <version>4.1.0</version>
    <relativePath/>
  </parent>
  <groupId>io.samsa.test</groupId>
  <artifactId>spring</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-amqp</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-health</artifactId>
    </dependency>
  </dependencies>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.arrowraft</groupId>
    <artifactId>arrowraft</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>arrowraft-spark-connector</artifactId>
  <name>Arrowraft :: spark-connector</name>
  <description>Spark DataSource V2 over the cluster</description>

  <dependencies>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-spark-planner</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-coprocessor-read</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-coprocessor-plan</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-coprocessor-engine</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-tables</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-schema</artifactId></dependency>
    <!-- Spark provides Arrow and SLF4J. Vectors of a relocated Arrow could not be passed to Spark. -->
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_${scala.binary.version}</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-vector</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-memory-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-memory-netty</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><scope>provided</scope></dependency>

    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-hive_${scala.binary.version}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.holdenkarau</groupId><artifactId>spark-testing-base_${scala.binary.version}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.arrowraft</groupId>
    <artifactId>arrowraft</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>arrowraft-sql-mysql</artifactId>
  <name>Arrowraft :: sql-mysql</name>
  <description>The MySQL protocol of the SQL server</description>
  <dependencies>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-sql-engine</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-sql-binlog</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-rpc</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-sql-engine</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-embedded</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.mysql</groupId><artifactId>mysql-connector-j</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.hibernate.orm</groupId><artifactId>hibernate-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-mysql</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>

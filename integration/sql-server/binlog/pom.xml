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
  <artifactId>arrowraft-sql-binlog</artifactId>
  <name>Arrowraft :: sql-binlog</name>
  <description>MySQL's binlog: its format, its writer and its dumps</description>
  <dependencies>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-sql-engine</artifactId></dependency>
    <dependency><groupId>io.debezium</groupId><artifactId>mysql-binlog-connector-java</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
  </dependencies>
</project>

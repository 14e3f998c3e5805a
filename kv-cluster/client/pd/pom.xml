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
  <artifactId>arrowraft-pd-client</artifactId>
  <name>Arrowraft :: pd-client</name>
  <description>The placement driver's API for clients and stores</description>

  <dependencies>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-proto</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-rpc</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-runtime</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j2-impl</artifactId><scope>test</scope></dependency>
  </dependencies>

</project>

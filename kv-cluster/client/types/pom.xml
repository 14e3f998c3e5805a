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
  <artifactId>arrowraft-client-types</artifactId>
  <name>Arrowraft :: client-types</name>
  <description>Values, options and errors of the Java API</description>

  <properties>
    <!-- Enables @RecordBuilder. -->
    <javac.processing>-XDrunProcessors</javac.processing>
    <!-- The Javadoc jar shows only the supported API. -->
    <excludePackageNames>io.arrowraft.client.layout</excludePackageNames>
  </properties>

  <dependencies>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-schema</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-runtime</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-proto</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-rpc</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>io.soabase.record-builder</groupId><artifactId>record-builder-core</artifactId><scope>provided</scope></dependency>
  </dependencies>

</project>

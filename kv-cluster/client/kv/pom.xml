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
  <artifactId>arrowraft-kv-client</artifactId>
  <name>Arrowraft :: kv-client</name>
  <description>Asynchronous key-value client: routing, retries and transactions</description>

  <dependencies>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-client-types</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-pd-client</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-proto</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-rpc</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-runtime</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j2-impl</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-fixtures</id>
            <goals><goal>test-jar</goal></goals>
            <!-- Maven resolves the jar even when tests are skipped. -->
            <configuration><skip>false</skip></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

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
  <artifactId>arrowraft-tables</artifactId>
  <name>Arrowraft :: tables</name>
  <description>Table layer: the catalog, schema changes and the write path</description>
  <properties>
    <!-- Enables @RecordBuilder. -->
    <javac.processing>-XDrunProcessors</javac.processing>
  </properties>

  <dependencies>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-kv-client</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-schema</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-functions</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-kv-client</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j2-impl</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.soabase.record-builder</groupId><artifactId>record-builder-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <configuration>
          <protocVersion>${protobuf.version}</protocVersion>
          <importPaths>
            <importPath>${project.basedir}/../../base/schema/src/main/protobuf</importPath>
          </importPaths>
        </configuration>
        <executions>
          <execution><goals><goal>generate</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

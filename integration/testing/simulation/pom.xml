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
  <artifactId>arrowraft-simulation</artifactId>
  <name>Arrowraft :: simulation</name>
  <description>Deterministic simulator, fault models and checkers</description>

  <properties>
    <!-- Enables @RecordBuilder. -->
    <javac.processing>-XDrunProcessors</javac.processing>
    <!-- Not published. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
  </properties>

  <dependencies>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-runtime</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-rpc</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-proto</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-raft-core</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-raft</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-schema</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-storage</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-storage</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-pd-client</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-client</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-pd</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-server</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-server</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-coprocessor-plan</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-coprocessor-read</artifactId></dependency>
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-vector</artifactId></dependency>
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-memory-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j2-impl</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.soabase.record-builder</groupId><artifactId>record-builder-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The simulator is test code, but it must be as deterministic as the product. -->
        <groupId>de.thetaphi</groupId>
        <artifactId>forbiddenapis</artifactId>
        <executions>
          <execution>
            <id>forbidden-in-simulator</id>
            <phase>process-test-classes</phase>
            <goals><goal>testCheck</goal></goals>
            <configuration>
              <excludes combine.children="append">
                <exclude>**/*Test*.class</exclude>
                <exclude>**/*IT.class</exclude>
                <exclude>**/*IT$*.class</exclude>
              </excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>nightly</id>
      <properties>
        <!-- Long simulations are limited by the CPU, so they benefit from C2. -->
        <test.jvm.compiler/>
      </properties>
    </profile>
    <profile>
      <!-- Measures the code coverage of simulation seeds. Used by the script `coverage`. -->
      <id>coverage</id>
      <properties>
        <jacoco.agent/>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <argLine>@{jacoco.agent} ${test.jvm.memory} -XX:+UseParallelGC ${jvm.opens}</argLine>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <configuration>
              <propertyName>jacoco.agent</propertyName>
              <includes><include>io/arrowraft/**</include></includes>
            </configuration>
            <executions>
              <execution><id>agent</id><goals><goal>prepare-agent</goal></goals></execution>
              <execution>
                <id>report</id>
                <phase>test</phase>
                <goals><goal>report-aggregate</goal></goals>
                <configuration>
                  <formats><format>CSV</format><format>XML</format></formats>
                  <includes><include>io/arrowraft/**</include></includes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>

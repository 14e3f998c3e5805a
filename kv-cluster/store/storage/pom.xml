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
  <artifactId>arrowraft-storage</artifactId>
  <name>Arrowraft :: storage</name>
  <description>RocksDB storage engine, MVCC, transaction commands, Raft log engine</description>
  <properties>
    <!-- Enables @RecordBuilder. -->
    <javac.processing>-XDrunProcessors</javac.processing>
  </properties>

  <dependencies>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-runtime</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-raft</artifactId></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j2-impl</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.soabase.record-builder</groupId><artifactId>record-builder-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- Shares the in-memory engine with other modules' tests and the simulator. -->
            <id>test-fixtures</id>
            <goals><goal>test-jar</goal></goals>
            <configuration>
              <!-- Maven resolves the jar even when tests are skipped. -->
              <skip>false</skip>
              <includes><include>io/arrowraft/storage/memory/**</include></includes>
              <excludes><exclude>**/*Test*</exclude></excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

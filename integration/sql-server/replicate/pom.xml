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
  <artifactId>arrowraft-sql-replicate</artifactId>
  <name>Arrowraft :: sql-replicate</name>
  <description>Replication from MySQL and MariaDB</description>
  <dependencies>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-sql-engine</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-sql-binlog</artifactId></dependency>
    <dependency><groupId>io.debezium</groupId><artifactId>mysql-binlog-connector-java</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <!-- MySQL's own driver is licensed under the GPL. This one works with both servers. -->
    <dependency><groupId>org.mariadb.jdbc</groupId><artifactId>mariadb-java-client</artifactId></dependency>
    <dependency><groupId>com.h2database</groupId><artifactId>h2-mvstore</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-sql-engine</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-embedded</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.mysql</groupId><artifactId>mysql-connector-j</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <configuration>
          <protocVersion>${protobuf.version}</protocVersion>
          <!-- Otherwise the plugin searches all of Spark's jars for imports. -->
          <ignoreProjectDependencies>true</ignoreProjectDependencies>
          <importPaths>
            <importPath>${project.basedir}/../../../kv-cluster/base/schema/src/main/protobuf</importPath>
          </importPaths>
        </configuration>
        <executions>
          <execution><goals><goal>generate</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

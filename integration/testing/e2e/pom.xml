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
  <artifactId>arrowraft-e2e</artifactId>
  <name>Arrowraft :: e2e</name>
  <description>End-to-end tests with real processes, official TiKV clients and the shaded connector jar</description>

  <properties>
    <!-- Not published. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <!-- These tests spend much of their time waiting. Each JVM has its own shared cluster and Spark session. -->
    <e2e.forks>2</e2e.forks>
    <newest.spark.tags>newest-spark</newest.spark.tags>
  </properties>

  <dependencies>
    <!-- Orders a parallel build: the tests start the launcher, which needs the built command. -->
    <dependency>
      <groupId>io.arrowraft</groupId>
      <artifactId>arrowraft-cli</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- Like users, the tests see only the shaded jar and none of its dependencies. -->
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-spark-runtime</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_${scala.binary.version}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-hive_${scala.binary.version}</artifactId><scope>test</scope></dependency>
    <!-- The Spark Connect server and client, in one jar that depends only on Spark. -->
    <dependency>
      <groupId>org.apache.spark</groupId>
      <artifactId>spark-connect_${scala.binary.version}</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>com.holdenkarau</groupId><artifactId>spark-testing-base_${scala.binary.version}</artifactId><scope>test</scope></dependency>

    <!-- Uses the Jackson, Parquet and Hadoop versions that Spark brings. -->
    <dependency>
      <groupId>io.arrowraft</groupId>
      <artifactId>arrowraft-backup</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-embedded</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-pd-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-coprocessor-read</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-rpc</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-runtime</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-schema</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-proto</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.mysql</groupId><artifactId>mysql-connector-j</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.tikv</groupId><artifactId>tikv-client-java</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.trino.tpch</groupId><artifactId>tpch</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-tpch</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-examples</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.trino.tpcds</groupId><artifactId>tpcds</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>properties-maven-plugin</artifactId></plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <forkCount>${e2e.forks}</forkCount>
          <systemPropertyVariables>
            <expected.spark.version>${spark.version}</expected.spark.version>
            <!-- By default, each broadcast join takes a page of 64 MiB, and ten of them can exhaust the heap. -->
            <spark.buffer.pageSize>4m</spark.buffer.pageSize>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <!-- Repeats tests on the newest supported Spark. The libraries that both versions use stay unchanged. -->
            <id>newest-spark</id>
            <goals><goal>integration-test</goal><goal>verify</goal></goals>
            <configuration>
              <includes>**/spark/*IT.java,**/spark/*Test.java</includes>
              <groups>${newest.spark.tags}</groups>
              <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
              <classpathDependencyExcludes>org.apache.spark:*</classpathDependencyExcludes>
              <additionalClasspathDependencies>
                <dependency><groupId>org.apache.spark</groupId><artifactId>spark-hive_${scala.binary.version}</artifactId><version>${spark.newest.version}</version></dependency>
              </additionalClasspathDependencies>
              <systemPropertyVariables><expected.spark.version>${spark.newest.version}</expected.spark.version></systemPropertyVariables>
              <reportsDirectory>${project.build.directory}/failsafe-reports/newest-spark</reportsDirectory>
              <summaryFile>${project.build.directory}/failsafe-reports/newest-spark/failsafe-summary.xml</summaryFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Runs all Spark tests on the newest supported Spark, instead of the other integration tests. -->
      <id>newest-spark</id>
      <activation><property><name>newest.spark</name></property></activation>
      <properties>
        <!-- That class path has no Spark Connect server. -->
        <newest.spark.tags>!spark-connect</newest.spark.tags>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution><id>integration-tests</id><phase>none</phase></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>nightly</id>
      <properties>
        <!-- The fault tests measure write stalls, so nothing else may run concurrently. -->
        <e2e.forks>1</e2e.forks>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <!-- Unpack only the queries. On the class path, this jar would add its data sources and settings to every session. -->
                <id>tpcds-queries</id>
                <phase>generate-test-resources</phase>
                <goals><goal>unpack</goal></goals>
                <configuration>
                  <artifactItems>
                    <artifactItem>
                      <groupId>org.apache.spark</groupId>
                      <artifactId>spark-sql_${scala.binary.version}</artifactId>
                      <version>${spark.version}</version>
                      <classifier>tests</classifier>
                      <includes>tpcds/*.sql</includes>
                      <outputDirectory>${project.build.directory}</outputDirectory>
                    </artifactItem>
                  </artifactItems>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>

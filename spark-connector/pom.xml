<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.arrowraft</groupId>
    <artifactId>arrowraft</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>arrowraft-spark-connector</artifactId>
  <name>Arrowraft :: spark-connector</name>
  <description>Spark DataSource V2 over the cluster</description>

  <dependencies>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-coprocessor-read</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-coprocessor-plan</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-client</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-table</artifactId></dependency>
    <dependency><groupId>io.soabase.record-builder</groupId><artifactId>record-builder-core</artifactId><scope>provided</scope></dependency>
    <!-- Spark provides Arrow and SLF4J. Vectors of a relocated Arrow could not be passed to Spark. -->
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_${scala.binary.version}</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-vector</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-memory-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-memory-netty</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><scope>provided</scope></dependency>

    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-hive_${scala.binary.version}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.holdenkarau</groupId><artifactId>spark-testing-base_${scala.binary.version}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>license-maven-plugin</artifactId>
        <configuration>
          <!-- The same groups as in the shade plugin's artifact set. -->
          <includedGroups>io\.(grpc|perfmark|micrometer)|org\.(hdrhistogram|latencyutils)|com\.google\.(protobuf|api\.grpc|guava)</includedGroups>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>dependency-direction</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>This dependency is not allowed, even transitively. See the module rules in integration/docs/project/internals.md.</message>
                  <excludes>
                    <exclude>org.rocksdb:*:*:*:compile</exclude>
                    <exclude>com.google.crypto.tink:*:*:*:compile</exclude>
                    <exclude>software.amazon.awssdk:*:*:*:compile</exclude>
                    <exclude>io.arrowraft:arrowraft-raft:*:*:compile</exclude>
                    <exclude>io.arrowraft:arrowraft-raft-core:*:*:compile</exclude>
                    <exclude>io.arrowraft:arrowraft-storage:*:*:compile</exclude>
                    <exclude>io.arrowraft:arrowraft-server:*:*:compile</exclude>
                    <exclude>io.arrowraft:arrowraft-pd:*:*:compile</exclude>
                    <exclude>io.arrowraft:arrowraft-coprocessor-engine:*:*:compile</exclude>
                    <exclude>io.arrowraft:arrowraft-coprocessor-columnar:*:*:compile</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>connector</id>
            <phase>package</phase>
            <goals><goal>shade</goal></goals>
            <configuration>
              <shadedArtifactAttached>true</shadedArtifactAttached>
              <shadedClassifierName>shaded</shadedClassifierName>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <includes>
                  <include>io.arrowraft:*</include>
                  <include>io.grpc:*</include>
                  <include>io.perfmark:*</include>
                  <include>io.micrometer:*</include>
                  <include>org.hdrhistogram:*</include>
                  <include>org.latencyutils:*</include>
                  <include>com.google.protobuf:*</include>
                  <include>com.google.api.grpc:*</include>
                  <include>com.google.guava:*</include>
                </includes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <!-- Module descriptors, signatures and tool metadata do not apply to relocated classes. The native
                         libraries look up classes by their original names, so the JDK's sockets and TLS are used instead. -->
                    <exclude>META-INF/native/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/versions/**</exclude>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/*.kotlin_module</exclude>
                    <exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/services/reactor.*</exclude>
                    <exclude>META-INF/services/io.micrometer.context.*</exclude>
                    <exclude>module-info.class</exclude>
                    <exclude>google/**</exclude>
                    <exclude>**/*.proto</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>io.arrowraft:*</artifact>
                  <excludes><exclude>META-INF/NOTICE</exclude></excludes>
                </filter>
              </filters>
              <relocations>
                <!-- Keeps the libraries' notices without replacing ours. -->
                <relocation><pattern>META-INF/NOTICE</pattern><shadedPattern>META-INF/license/NOTICE</shadedPattern></relocation>
                <relocation>
                  <pattern>io.arrowraft</pattern>
                  <shadedPattern>io.arrowraft.spark.shaded</shadedPattern>
                  <excludes>
                    <exclude>io.arrowraft.spark.**</exclude>
                  </excludes>
                </relocation>
                <relocation><pattern>io.grpc</pattern><shadedPattern>io.arrowraft.spark.shaded.grpc</shadedPattern></relocation>
                <relocation><pattern>io.perfmark</pattern><shadedPattern>io.arrowraft.spark.shaded.perfmark</shadedPattern></relocation>
                <relocation><pattern>io.micrometer</pattern><shadedPattern>io.arrowraft.spark.shaded.micrometer</shadedPattern></relocation>
                <relocation><pattern>org.HdrHistogram</pattern><shadedPattern>io.arrowraft.spark.shaded.hdrhistogram</shadedPattern></relocation>
                <relocation><pattern>org.LatencyUtils</pattern><shadedPattern>io.arrowraft.spark.shaded.latencyutils</shadedPattern></relocation>
                <relocation>
                  <pattern>com.google</pattern>
                  <shadedPattern>io.arrowraft.spark.shaded.google</shadedPattern>
                  <excludes>
                    <!-- Provided by Spark: FlatBuffers is part of Arrow's API, and gRPC uses Gson internally. -->
                    <exclude>com.google.flatbuffers.**</exclude>
                    <exclude>com.google.gson.**</exclude>
                  </excludes>
                </relocation>
              </relocations>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheLicenseResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/LICENSE</resource>
                  <file>${maven.multiModuleProjectDirectory}/LICENSE</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/NOTICE</resource>
                  <file>${maven.multiModuleProjectDirectory}/NOTICE</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/THIRD-PARTY.txt</resource>
                  <file>${project.build.directory}/THIRD-PARTY.txt</file>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <id>integration-tests</id>
            <configuration>
              <systemPropertyVariables>
                <shaded.jar>${project.build.directory}/${project.build.finalName}-shaded.jar</shaded.jar>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

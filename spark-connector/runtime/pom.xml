<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.arrowraft</groupId>
    <artifactId>arrowraft</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>arrowraft-spark-runtime</artifactId>
  <name>Arrowraft :: spark-runtime</name>
  <description>The Spark connector and its relocated dependencies in one jar</description>
  <properties>
    <!-- The module has no sources of its own. -->
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
  </properties>
  <dependencies>
    <!-- Optional, because the jar contains it: applications must not inherit it. -->
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-spark-connector</artifactId><optional>true</optional></dependency>
    <!-- Spark provides Arrow, Jackson and SLF4J. Vectors of a relocated Arrow could not be passed to Spark. -->
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_${scala.binary.version}</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-vector</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-memory-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-memory-netty</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><scope>provided</scope></dependency>

  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Otherwise, a second build would use the shaded jar of the first as its input. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><forceCreation>true</forceCreation></configuration>
      </plugin>
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>properties-maven-plugin</artifactId></plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>license-maven-plugin</artifactId>
        <configuration>
          <!-- The same groups as in the shade plugin's artifact set. -->
          <includedGroups>io\.(grpc|perfmark|micrometer)|org\.(hdrhistogram|latencyutils|jspecify)|com\.google\.(protobuf|api\.grpc|guava|re2j)</includedGroups>
        </configuration>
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
                  <include>com.google.re2j:*</include>
                  <!-- The function library reads @Nullable at run time. -->
                  <include>org.jspecify:*</include>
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
                <filter>
                  <!-- gRPC uses only the status messages. -->
                  <artifact>com.google.api.grpc:*</artifact>
                  <includes><include>com/google/rpc/*</include></includes>
                </filter>
              </filters>
              <relocations>
                <!-- Keeps the libraries' notices without replacing ours. -->
                <relocation><pattern>META-INF/NOTICE</pattern><shadedPattern>META-INF/license/NOTICE</shadedPattern></relocation>
                <!-- The packages are listed, because a pattern with exclusions triples the time of shading. ShadedJarIT finds an omission. -->
                <relocation><pattern>io.arrowraft.catalog</pattern><shadedPattern>io.arrowraft.spark.shaded.catalog</shadedPattern></relocation>
                <relocation><pattern>io.arrowraft.client</pattern><shadedPattern>io.arrowraft.spark.shaded.client</shadedPattern></relocation>
                <relocation><pattern>io.arrowraft.coprocessor</pattern><shadedPattern>io.arrowraft.spark.shaded.coprocessor</shadedPattern></relocation>
                <relocation><pattern>io.arrowraft.function</pattern><shadedPattern>io.arrowraft.spark.shaded.function</shadedPattern></relocation>
                <relocation><pattern>io.arrowraft.keys</pattern><shadedPattern>io.arrowraft.spark.shaded.keys</shadedPattern></relocation>
                <relocation><pattern>io.arrowraft.kv</pattern><shadedPattern>io.arrowraft.spark.shaded.kv</shadedPattern></relocation>
                <relocation><pattern>io.arrowraft.pd</pattern><shadedPattern>io.arrowraft.spark.shaded.pd</shadedPattern></relocation>
                <relocation><pattern>io.arrowraft.proto</pattern><shadedPattern>io.arrowraft.spark.shaded.proto</shadedPattern></relocation>
                <relocation><pattern>io.arrowraft.rows</pattern><shadedPattern>io.arrowraft.spark.shaded.rows</shadedPattern></relocation>
                <relocation><pattern>io.arrowraft.rpc</pattern><shadedPattern>io.arrowraft.spark.shaded.rpc</shadedPattern></relocation>
                <relocation><pattern>io.arrowraft.runtime</pattern><shadedPattern>io.arrowraft.spark.shaded.runtime</shadedPattern></relocation>
                <relocation><pattern>io.arrowraft.table</pattern><shadedPattern>io.arrowraft.spark.shaded.table</shadedPattern></relocation>
                <relocation><pattern>io.grpc</pattern><shadedPattern>io.arrowraft.spark.shaded.grpc</shadedPattern></relocation>
                <relocation><pattern>io.perfmark</pattern><shadedPattern>io.arrowraft.spark.shaded.perfmark</shadedPattern></relocation>
                <relocation><pattern>io.micrometer</pattern><shadedPattern>io.arrowraft.spark.shaded.micrometer</shadedPattern></relocation>
                <relocation><pattern>org.HdrHistogram</pattern><shadedPattern>io.arrowraft.spark.shaded.hdrhistogram</shadedPattern></relocation>
                <relocation><pattern>org.jspecify</pattern><shadedPattern>io.arrowraft.spark.shaded.jspecify</shadedPattern></relocation>
                <relocation><pattern>org.LatencyUtils</pattern><shadedPattern>io.arrowraft.spark.shaded.latencyutils</shadedPattern></relocation>
                <!-- Not FlatBuffers or Gson, which Spark provides: the former is part of Arrow's API. -->
                <relocation><pattern>com.google.common</pattern><shadedPattern>io.arrowraft.spark.shaded.google.common</shadedPattern></relocation>
                <relocation><pattern>com.google.errorprone</pattern><shadedPattern>io.arrowraft.spark.shaded.google.errorprone</shadedPattern></relocation>
                <relocation><pattern>com.google.j2objc</pattern><shadedPattern>io.arrowraft.spark.shaded.google.j2objc</shadedPattern></relocation>
                <relocation><pattern>com.google.protobuf</pattern><shadedPattern>io.arrowraft.spark.shaded.google.protobuf</shadedPattern></relocation>
                <relocation><pattern>com.google.re2j</pattern><shadedPattern>io.arrowraft.spark.shaded.google.re2j</shadedPattern></relocation>
                <relocation><pattern>com.google.rpc</pattern><shadedPattern>io.arrowraft.spark.shaded.google.rpc</shadedPattern></relocation>
                <relocation><pattern>com.google.thirdparty</pattern><shadedPattern>io.arrowraft.spark.shaded.google.thirdparty</shadedPattern></relocation>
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
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>compiled-class-path</id>
            <phase>pre-integration-test</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <skip>${skipITs}</skip>
              <excludeGroupIds>io.arrowraft</excludeGroupIds>
              <outputFile>${project.build.directory}/compiled-class-path.txt</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <shaded.jar>${project.build.directory}/${project.build.finalName}.jar</shaded.jar>
            <compiled.class.path>${project.build.directory}/compiled-class-path.txt</compiled.class.path>
            <compiled.spark.version>${spark.version}</compiled.spark.version>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>integration-tests</id>
            <configuration>
              <excludedGroups>linkage,${test.tags.excluded}</excludedGroups>
            </configuration>
          </execution>
          <!-- LinkageIT runs with another Spark and its libraries in place of this module's dependencies. -->
          <execution>
            <id>oldest-spark</id>
            <goals><goal>integration-test</goal><goal>verify</goal></goals>
            <configuration>
              <groups>linkage</groups>
              <classpathDependencyScopeExclude>compile</classpathDependencyScopeExclude>
              <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
              <classpathDependencyExcludes>org.apache.spark:*</classpathDependencyExcludes>
              <additionalClasspathDependencies>
                <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_${scala.binary.version}</artifactId><version>${spark.oldest.version}</version></dependency>
              </additionalClasspathDependencies>
              <systemPropertyVariables><expected.spark.version>${spark.oldest.version}</expected.spark.version></systemPropertyVariables>
              <reportsDirectory>${project.build.directory}/failsafe-reports/oldest-spark</reportsDirectory>
              <summaryFile>${project.build.directory}/failsafe-reports/oldest-spark/failsafe-summary.xml</summaryFile>
            </configuration>
          </execution>
          <execution>
            <id>newest-spark</id>
            <goals><goal>integration-test</goal><goal>verify</goal></goals>
            <configuration>
              <groups>linkage</groups>
              <classpathDependencyScopeExclude>compile</classpathDependencyScopeExclude>
              <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
              <classpathDependencyExcludes>org.apache.spark:*</classpathDependencyExcludes>
              <additionalClasspathDependencies>
                <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_${scala.binary.version}</artifactId><version>${spark.newest.version}</version></dependency>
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
</project>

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
  <artifactId>arrowraft-cli</artifactId>
  <name>Arrowraft :: cli</name>
  <description>The arrowraft command</description>

  <!-- Flight, gRPC and Spark each request a different version of Netty. Use Spark's. -->
  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
    </dependencies>
  </dependencyManagement>

  <!-- Listed in class path order. Spark comes last because most commands never open its jars. -->
  <dependencies>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-core</artifactId></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j2-impl</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-embedded</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-client</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-spark-connector</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-coprocessor-read</artifactId></dependency>
    <dependency><groupId>me.tongfei</groupId><artifactId>progressbar</artifactId></dependency>
    <dependency><groupId>io.trino.tpch</groupId><artifactId>tpch</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-tpch</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_${scala.binary.version}</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-dashboard</artifactId></dependency>
    <!-- After Spark, so that Spark's versions of Parquet's dependencies take precedence. -->
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-backup</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-sql-mysql</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-sql-flight</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-sql-replicate</artifactId></dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-sql-engine</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.arrowraft</groupId><artifactId>arrowraft-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>license-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- Read by the launcher. -->
            <id>launcher-classpath</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/dependencies.txt</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- Records the start of the build. The launcher rebuilds if any source is newer. -->
            <id>launcher-begin</id>
            <phase>initialize</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <mkdir dir="${project.build.directory}"/>
                <touch file="${project.build.directory}/launcher.started"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>launcher-classpath-with-own-jar</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <loadfile property="launcher.dependencies" srcFile="${project.build.directory}/dependencies.txt"/>
                <echo file="${project.build.directory}/classpath.txt" message="${project.build.directory}/${project.build.finalName}.jar${path.separator}${launcher.dependencies}"/>
                <!-- Relative paths let a built checkout be moved; the launcher resolves them against its own directory. -->
                <replace file="${project.build.directory}/classpath.txt" token="${maven.multiModuleProjectDirectory}/" value=""/>
                <move file="${project.build.directory}/launcher.started" tofile="${project.build.directory}/launcher.stamp" preservelastmodified="true"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

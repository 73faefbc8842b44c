<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.ashlar</groupId>
    <artifactId>ashlar-parent</artifactId>
    <version>1.0.0-SNAPSHOT</version>
  </parent>

  <artifactId>ashlar-rpc</artifactId>
  <name>Ashlar rpc</name>
  <description>Remote calls over a binary protocol.</description>

  <properties>
    <ashlar.coverage.line>0.85</ashlar.coverage.line>
    <ashlar.coverage.branch>0.70</ashlar.coverage.branch>
    <!-- Arguments are matched by their parameter names. -->
    <maven.compiler.parameters>true</maven.compiler.parameters>
    <micrometer-tracing.version>1.8.1</micrometer-tracing.version>
  </properties>

  <!-- The libraries of the tests bring several versions of these. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-observation</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-network</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <!-- Discovery and the choice of a server. -->
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-loadbalancer</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <!-- Deadlines, retries and hedges. -->
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-resilience</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <!-- The queue between callers and the thread of a connection. -->
      <groupId>org.jctools</groupId>
      <artifactId>jctools-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- The caller's context in callbacks. -->
      <groupId>io.micrometer</groupId>
      <artifactId>context-propagation</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-tracing-bridge-otel</artifactId>
      <version>${micrometer-tracing.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Tracing. -->
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-observation</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Certificates for tests. -->
      <groupId>io.netty</groupId>
      <artifactId>netty-pkitesting</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-testkit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-conventions</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <!-- A buffer that is not released is reported as an error, see NettyLeaksTest. -->
            <io.netty.leakDetection.level>paranoid</io.netty.leakDetection.level>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <additionalOptions combine.children="append">
            <!-- Exported only to the gRPC module, and no part of the API. -->
            <additionalOption>-Xdoclint/package:-io.ashlar.rpc.call,-io.ashlar.rpc.server,-io.ashlar.rpc.stream,-io.ashlar.rpc.wire</additionalOption>
          </additionalOptions>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- This jar exists only in builds that compile the tests. -->
      <id>simulation</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>!true</value>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.ashlar</groupId>
          <artifactId>ashlar-network</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <classifier>simulation</classifier>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

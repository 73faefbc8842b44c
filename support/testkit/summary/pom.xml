<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.ashlar</groupId>
    <artifactId>ashlar-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>ashlar-test-summary</artifactId>
  <packaging>pom</packaging>

  <name>Ashlar test summary</name>
  <description>Ends the build with the skipped tests and the totals. Not published.</description>

  <properties>
    <ashlar.skipJavadoc>true</ashlar.skipJavadoc>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- Nothing runs on the class path of this module, so its versions need not converge. -->
    <enforcer.skip>true</enforcer.skip>
  </properties>

  <!-- Every other module is one of these or a dependency of one, so Maven builds this module last. -->
  <dependencies>
    <dependency>
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-cache-jcache</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
    </dependency>
    <dependency>
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-cache-redis</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
    </dependency>
    <dependency>
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-storage-lsm-tool</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
    </dependency>
    <dependency>
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-benchmarks</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
    </dependency>
    <dependency>
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-logging</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
    </dependency>
    <dependency>
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-spring-boot-starter</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
    </dependency>
    <dependency>
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-examples-microblog</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
    </dependency>
    <dependency>
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-rpc-grpc</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
    </dependency>
    <dependency>
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-raft-tool</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
    </dependency>
    <dependency>
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-distributed-kv-tool</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>summary</id>
            <phase>verify</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${skipTests}</skip>
              <target unless="maven.test.skip">
                <exec executable="${java.home}/bin/java" dir="${project.basedir}/../../.." failonerror="true" taskname="tests">
                  <arg value="support/testkit/summary/TestSummary.java"/>
                  <arg value="${maven.build.timestamp}"/>
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>examples</id>
      <activation>
        <property>
          <name>env.CI</name>
          <value>true</value>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.ashlar</groupId>
          <artifactId>ashlar-examples-shop</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
        </dependency>
        <dependency>
          <groupId>io.ashlar</groupId>
          <artifactId>ashlar-examples-course</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
        </dependency>
        <dependency>
          <groupId>io.ashlar</groupId>
          <artifactId>ashlar-examples-clusters</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
        </dependency>
        <dependency>
          <groupId>io.ashlar</groupId>
          <artifactId>ashlar-examples-redis</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
        </dependency>
        <dependency>
          <groupId>io.ashlar</groupId>
          <artifactId>ashlar-examples-shortener</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
        </dependency>
        <dependency>
          <groupId>io.ashlar</groupId>
          <artifactId>ashlar-examples-rides</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
        </dependency>
        <dependency>
          <groupId>io.ashlar</groupId>
          <artifactId>ashlar-examples-filesystem</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
        </dependency>
        <dependency>
          <groupId>io.ashlar</groupId>
          <artifactId>ashlar-examples-tuning</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
        </dependency>
        <dependency>
          <groupId>io.ashlar</groupId>
          <artifactId>ashlar-examples-simulators</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

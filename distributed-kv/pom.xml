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

  <artifactId>ashlar-distributed-kv</artifactId>
  <name>Ashlar distributed-kv</name>
  <description>A replicated key-value store without a leader, embedded in the nodes that use it.</description>

  <properties>
    <ashlar.coverage.line>0.88</ashlar.coverage.line>
    <ashlar.coverage.branch>0.75</ashlar.coverage.branch>
  </properties>

  <dependencies>
    <dependency>
      <!-- The transport between nodes, and the codecs of keys and values. -->
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-network</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <!-- The members, the partition table and the definitions of buckets. -->
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-raft</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <!-- The cells of buckets on disk. -->
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-storage-lsm</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <!-- Hashing and failure detection. -->
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-loadbalancer</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <!-- Deadlines and load shedding. -->
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-resilience</artifactId>
      <version>${project.version}</version>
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
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-testkit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Shares a port with a node in one example. -->
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-raft-map</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Caches values near the application in one example. -->
      <groupId>io.ashlar</groupId>
      <artifactId>ashlar-cache</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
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
      <artifactId>ashlar-conventions</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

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

<?xml version="1.0" encoding="UTF-8"?>
<!-- The jars of the Pulsar server that the bridges are tested with; .ci/servers fetches them. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.rmqtt.itest</groupId>
  <artifactId>pulsar-server</artifactId>
  <version>1</version>
  <dependencyManagement>
    <dependencies>
      <!-- Without the versions of its parent the server fails in OpenTelemetry. -->
      <dependency>
        <groupId>org.apache.pulsar</groupId>
        <artifactId>pulsar</artifactId>
        <version>4.2.4</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>
  <dependencies>
    <dependency>
      <groupId>org.apache.pulsar</groupId>
      <artifactId>pulsar-broker</artifactId>
      <version>4.2.4</version>
    </dependency>
  </dependencies>
</project>

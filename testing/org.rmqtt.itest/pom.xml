<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.rmqtt</groupId>
    <artifactId>rmqtt</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>org.rmqtt.itest</artifactId>
  <name>RMQTT end-to-end tests</name>
  <description>Real processes, real sockets, clients written by others.</description>

  <dependencies>
    <!-- what is tested, so that it is built before -->
    <dependency><groupId>org.rmqtt</groupId><artifactId>run</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.plugin.template</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.bridge.pulsar</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.auth.sql</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.auth.ldap</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>io.nats</groupId><artifactId>jnats</artifactId><version>${jnats.version}</version><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.pulsar</groupId><artifactId>pulsar-client</artifactId><version>${pulsar.version}</version><scope>test</scope><exclusions><exclusion><groupId>org.bouncycastle</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.bench</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.session.storage.redis</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>biz.aQute.bnd</groupId><artifactId>biz.aQute.bndlib</artifactId><version>${bnd.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-pkitesting</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.opentelemetry.proto</groupId><artifactId>opentelemetry-proto</artifactId><version>${opentelemetry-proto.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.eclipse.tahu</groupId><artifactId>tahu-core</artifactId><version>${tahu.version}</version><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson.version}</version><scope>test</scope></dependency>
    <dependency><groupId>com.hivemq</groupId><artifactId>hivemq-mqtt-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.eclipse.paho</groupId><artifactId>org.eclipse.paho.client.mqttv3</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.eclipse.paho</groupId><artifactId>org.eclipse.paho.mqttv5.client</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>openapi</id>
            <phase>pre-integration-test</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/openapi</outputDirectory>
              <stripVersion>true</stripVersion>
              <artifactItems>
                <item><groupId>org.openapitools</groupId><artifactId>openapi-generator-cli</artifactId><version>${openapi-generator.version}</version></item>
                <item><groupId>jakarta.annotation</groupId><artifactId>jakarta.annotation-api</artifactId><version>2.1.1</version></item>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <forkCount>${rmqtt.forks}</forkCount>
          <!-- begins with SwapIT, the longest class, and ends with short ones, so that the forks finish together -->
          <runOrder>reversealphabetical</runOrder>
          <systemPropertyVariables>
            <rmqtt.root>${project.basedir}/../..</rmqtt.root>
            <rmqtt.version>${project.version}</rmqtt.version>
            <rmqtt.excluded.groups>${rmqtt.excluded.groups}</rmqtt.excluded.groups>
            <rmqtt.jedis.version>${jedis.version}</rmqtt.jedis.version>
            <rmqtt.maven.home>${maven.home}</rmqtt.maven.home>
            <rmqtt.maven.version>${maven.version}</rmqtt.maven.version>
            <rmqtt.maven.repository>${settings.localRepository}</rmqtt.maven.repository>
            <rmqtt.cycles>${rmqtt.cycles}</rmqtt.cycles>
            <rmqtt.seeds>${rmqtt.seeds}</rmqtt.seeds>
            <rmqtt.cluster.cycles>${rmqtt.cluster.cycles}</rmqtt.cluster.cycles>
            <rmqtt.swap.cycles>${rmqtt.swap.cycles}</rmqtt.swap.cycles>
            <rmqtt.subscriptions>${rmqtt.subscriptions}</rmqtt.subscriptions>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <properties>
    <!-- counts that .ci/soak raises -->
    <rmqtt.cycles>5</rmqtt.cycles>
    <rmqtt.seeds>20</rmqtt.seeds>
    <rmqtt.cluster.cycles>3</rmqtt.cluster.cycles>
    <rmqtt.swap.cycles>30</rmqtt.swap.cycles>
    <rmqtt.subscriptions>20000</rmqtt.subscriptions>
  </properties>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.rmqtt</groupId>
    <artifactId>cnf</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>cnf/pom.xml</relativePath>
  </parent>

  <artifactId>rmqtt</artifactId>
  <packaging>pom</packaging>
  <name>RMQTT for the JVM</name>

  <modules>
    <module>cnf</module>
    <module>org.rmqtt.test.support</module>
    <module>org.rmqtt.api</module>
    <module>org.rmqtt.wire</module>
    <module>org.rmqtt.core</module>
    <module>org.rmqtt.transport</module>
    <module>org.rmqtt.runtime</module>
    <module>org.rmqtt.console</module>
    <module>org.rmqtt.config</module>
    <module>org.rmqtt.launcher</module>
    <module>org.rmqtt.shell</module>
    <module>org.rmqtt.http.api</module>
    <module>org.rmqtt.web.hook</module>
    <module>org.rmqtt.acl</module>
    <module>org.rmqtt.auth.file</module>
    <module>org.rmqtt.auth.http</module>
    <module>org.rmqtt.auth.jwt</module>
    <module>org.rmqtt.auth.ldap</module>
    <module>org.rmqtt.auth.sql</module>
    <module>org.rmqtt.ban</module>
    <module>org.rmqtt.cluster.broadcast</module>
    <module>org.rmqtt.topic</module>
    <module>org.rmqtt.tenants</module>
    <module>org.rmqtt.bridge</module>
    <module>org.rmqtt.bridge.mqtt</module>
    <module>org.rmqtt.bridge.kafka</module>
    <module>org.rmqtt.bridge.nats</module>
    <module>org.rmqtt.bridge.reductstore</module>
    <module>org.rmqtt.bridge.pulsar</module>
    <module>org.rmqtt.expression</module>
    <module>org.rmqtt.bridge.sql</module>
    <module>org.rmqtt.bridge.http</module>
    <module>org.rmqtt.republish</module>
    <module>org.rmqtt.session.storage</module>
    <module>org.rmqtt.session.storage.redis</module>
    <module>org.rmqtt.message.storage</module>
    <module>org.rmqtt.sparkplug</module>
    <module>org.rmqtt.sys.topic</module>
    <module>org.rmqtt.opentelemetry</module>
    <module>org.rmqtt.plugin.template</module>
    <module>org.rmqtt.testkit</module>
    <module>org.rmqtt.bom</module>
    <module>org.rmqtt.lib.grpc</module>
    <module>org.rmqtt.lib.ratis</module>
    <module>org.rmqtt.cluster.grpc</module>
    <module>org.rmqtt.cluster.raft</module>
    <module>org.rmqtt.mosquitto</module>
    <module>run</module>
    <module>org.rmqtt.embedded</module>
    <module>org.rmqtt.embedded.plugins</module>
    <module>org.rmqtt.simulator</module>
    <module>org.rmqtt.bench</module>
    <module>org.rmqtt.framework.test</module>
    <module>org.rmqtt.itest</module>
  </modules>

  <dependencies>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.test.support</artifactId><version>${project.version}</version><scope>test</scope></dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- target/bom.json, for run/release. Libraries that a bundle embeds have the scope provided. -->
      <id>sbom</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <inherited>false</inherited>
            <configuration>
              <projectType>application</projectType>
              <outputFormat>json</outputFormat>
              <skipNotDeployed>false</skipNotDeployed>
              <excludeArtifactId>org.rmqtt.bench,org.rmqtt.framework.test,org.rmqtt.itest,org.rmqtt.plugin.template,org.rmqtt.simulator,org.rmqtt.test.support</excludeArtifactId>
            </configuration>
            <executions><execution><phase>package</phase><goals><goal>makeAggregateBom</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>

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
    <module>testing/org.rmqtt.test.support</module>
    <module>org.rmqtt.api</module>
    <module>platform/org.rmqtt.wire</module>
    <module>platform/org.rmqtt.state</module>
    <module>org.rmqtt.topic.tree</module>
    <module>org.rmqtt.core</module>
    <module>org.rmqtt.transport</module>
    <module>platform/org.rmqtt.runtime</module>
    <module>platform/org.rmqtt.console</module>
    <module>platform/org.rmqtt.config</module>
    <module>platform/org.rmqtt.launcher</module>
    <module>platform/org.rmqtt.shell</module>
    <module>extensions/operations/org.rmqtt.http.api</module>
    <module>extensions/operations/org.rmqtt.dashboard</module>
    <module>extensions/operations/org.rmqtt.web.hook</module>
    <module>extensions/auth/org.rmqtt.acl</module>
    <module>extensions/auth/org.rmqtt.auth.file</module>
    <module>extensions/auth/org.rmqtt.auth.http</module>
    <module>extensions/auth/org.rmqtt.auth.jwt</module>
    <module>extensions/auth/org.rmqtt.auth.ldap</module>
    <module>extensions/auth/org.rmqtt.auth.sql</module>
    <module>extensions/auth/org.rmqtt.ban</module>
    <module>extensions/messaging/org.rmqtt.cluster.broadcast</module>
    <module>extensions/messaging/org.rmqtt.topic</module>
    <module>extensions/auth/org.rmqtt.tenants</module>
    <module>extensions/bridge/org.rmqtt.bridge</module>
    <module>extensions/bridge/org.rmqtt.bridge.mqtt</module>
    <module>extensions/bridge/org.rmqtt.bridge.kafka</module>
    <module>extensions/bridge/org.rmqtt.bridge.nats</module>
    <module>extensions/bridge/org.rmqtt.bridge.reductstore</module>
    <module>extensions/bridge/org.rmqtt.bridge.pulsar</module>
    <module>extensions/bridge/org.rmqtt.expression</module>
    <module>extensions/bridge/org.rmqtt.bridge.sql</module>
    <module>extensions/bridge/org.rmqtt.bridge.http</module>
    <module>extensions/bridge/org.rmqtt.republish</module>
    <module>extensions/storage/org.rmqtt.session.storage</module>
    <module>extensions/storage/org.rmqtt.session.storage.redis</module>
    <module>extensions/storage/org.rmqtt.message.storage</module>
    <module>extensions/messaging/org.rmqtt.queue</module>
    <module>extensions/messaging/org.rmqtt.sparkplug</module>
    <module>extensions/operations/org.rmqtt.sys.topic</module>
    <module>extensions/operations/org.rmqtt.opentelemetry</module>
    <module>sdk/org.rmqtt.plugin.template</module>
    <module>sdk/org.rmqtt.testkit</module>
    <module>sdk/org.rmqtt.bom</module>
    <module>platform/org.rmqtt.lib.grpc</module>
    <module>platform/org.rmqtt.lib.ratis</module>
    <module>org.rmqtt.cluster.grpc</module>
    <module>org.rmqtt.cluster.raft</module>
    <module>platform/org.rmqtt.mosquitto</module>
    <module>run</module>
    <module>sdk/org.rmqtt.embedded</module>
    <module>sdk/org.rmqtt.embedded.plugins</module>
    <module>testing/org.rmqtt.simulator</module>
    <module>testing/org.rmqtt.bench</module>
    <module>testing/org.rmqtt.framework.test</module>
    <module>testing/org.rmqtt.itest</module>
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

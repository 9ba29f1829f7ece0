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
  <artifactId>org.rmqtt.simulator</artifactId>
  <name>RMQTT simulator</name>
  <description>Runs real brokers on one thread, with simulated time, disks, network and faults.</description>

  <dependencies>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.api</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.jetbrains</groupId><artifactId>annotations</artifactId></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.queue</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.core</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.topic.tree</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.session.storage</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.test.support</artifactId><version>${project.version}</version><scope>compile</scope></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.core</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.framework</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>classpath</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <includeScope>runtime</includeScope>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

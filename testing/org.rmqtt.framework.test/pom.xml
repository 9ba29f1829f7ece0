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
  <artifactId>org.rmqtt.framework.test</artifactId>
  <name>RMQTT in-framework tests</name>
  <description>Tests that run as a bundle beside the broker: bundles come and go, plug-in services take part.</description>

  <dependencies>
    <dependency><groupId>org.rmqtt</groupId><artifactId>run</artifactId><version>${project.version}</version><type>pom</type></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.plugin.template</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.test.support</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.framework</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.cm</artifactId></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.test.common</artifactId><version>${osgi-test.version}</version></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.test.junit5</artifactId><version>${osgi-test.version}</version></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-params</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-engine</artifactId></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId></dependency>
    <dependency><groupId>org.opentest4j</groupId><artifactId>opentest4j</artifactId><version>1.3.0</version></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>biz.aQute.bnd</groupId><artifactId>bnd-maven-plugin</artifactId></plugin>
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-resolver-maven-plugin</artifactId>
        <configuration>
          <failOnChanges>false</failOnChanges>
          <bndruns><bndrun>test.bndrun</bndrun></bndruns>
          <includeDependencyManagement>false</includeDependencyManagement>
        </configuration>
        <executions><execution><id>resolve</id><phase>${resolve.phase}</phase><goals><goal>resolve</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-testing-maven-plugin</artifactId>
        <configuration>
          <resolve>false</resolve>
          <failOnChanges>true</failOnChanges>
          <bndruns><bndrun>test.bndrun</bndrun></bndruns>
          <includeDependencyManagement>false</includeDependencyManagement>
        </configuration>
        <executions><execution><id>testing</id><goals><goal>testing</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>

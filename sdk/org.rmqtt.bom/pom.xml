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
  <artifactId>rmqtt-bom</artifactId>
  <packaging>pom</packaging>
  <name>RMQTT bill of materials</name>
  <description>The versions of the published artifacts, and of the libraries that a plug-in compiles against.</description>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.rmqtt</groupId><artifactId>rmqtt-embedded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.rmqtt</groupId><artifactId>rmqtt-embedded-plugins</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.rmqtt</groupId><artifactId>rmqtt-testkit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><version>${osgi.annotation.version}</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.framework</artifactId><version>${osgi.framework.version}</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><version>${osgi.component.version}</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.metatype.annotations</artifactId><version>${osgi.metatype.annotations.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <!-- only the entries above, without those of the parent -->
          <pomElements><dependencyManagement>extended_interpolate</dependencyManagement></pomElements>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

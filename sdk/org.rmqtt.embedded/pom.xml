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
  <artifactId>rmqtt-embedded</artifactId>
  <name>RMQTT as a library</name>
  <description>A broker in a test or an application: one jar without dependencies.</description>

  <dependencies>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.core</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.topic.tree</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.transport</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.session.storage</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.framework</artifactId><scope>compile</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk14</artifactId><version>${slf4j.version}</version></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.test.support</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.eclipse.paho</groupId><artifactId>org.eclipse.paho.client.mqttv3</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-pkitesting</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><artifactId>maven-source-plugin</artifactId></plugin>
      <plugin><artifactId>maven-javadoc-plugin</artifactId></plugin>
      <!-- or the next build would take the jar with the libraries for its own -->
      <plugin><artifactId>maven-jar-plugin</artifactId><configuration><forceCreation>true</forceCreation></configuration></plugin>
      <plugin>
        <!-- The libraries get other names: MQTT clients and applications bring other versions of them. -->
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <dependencyReducedPomLocation>${project.build.directory}/pom.xml</dependencyReducedPomLocation>
          <!-- it is inside the jar of the storage -->
          <artifactSet><excludes><exclude>org.roaringbitmap:*</exclude></excludes></artifactSet>
          <relocations>
            <relocation><pattern>io.netty</pattern><shadedPattern>org.rmqtt.shaded.io.netty</shadedPattern></relocation>
            <relocation><pattern>com.google</pattern><shadedPattern>org.rmqtt.shaded.com.google</shadedPattern></relocation>
            <relocation><pattern>org.slf4j</pattern><shadedPattern>org.rmqtt.shaded.org.slf4j</shadedPattern></relocation>
            <relocation><pattern>org.osgi</pattern><shadedPattern>org.rmqtt.shaded.org.osgi</shadedPattern></relocation>
            <relocation><pattern>org.roaringbitmap</pattern><shadedPattern>org.rmqtt.shaded.org.roaringbitmap</shadedPattern></relocation>
          </relocations>
          <filters>
            <filter>
              <artifact>*:*</artifact>
              <includes><include>**/*.class</include><include>META-INF/services/org.slf4j.*</include></includes>
              <excludes><exclude>META-INF/versions/**</exclude><exclude>module-info.class</exclude></excludes>
            </filter>
            <filter><artifact>org.rmqtt:org.rmqtt.support</artifact><includes><include>org/rmqtt/support/file/**</include><include>org/rmqtt/support/lock/**</include></includes></filter>
          </filters>
          <transformers>
            <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
            <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
              <resource>META-INF/LICENSE</resource><file>${project.basedir}/../../LICENSE</file>
            </transformer>
            <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
              <resource>META-INF/NOTICE</resource><file>${project.basedir}/../../NOTICE</file>
            </transformer>
          </transformers>
        </configuration>
        <executions><execution><goals><goal>shade</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <classesDirectory>${project.build.directory}/${project.build.finalName}.jar</classesDirectory>
          <systemPropertyVariables><rmqtt.root>${project.basedir}/../..</rmqtt.root></systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>flatten-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>

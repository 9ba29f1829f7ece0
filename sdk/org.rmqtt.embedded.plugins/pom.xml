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
  <artifactId>rmqtt-embedded-plugins</artifactId>
  <name>RMQTT plug-ins for the embedded broker</name>
  <description>Shipped plug-ins for rmqtt-embedded: access rules, authentication, storage and bridges.</description>

  <dependencies>
    <dependency><groupId>org.rmqtt</groupId><artifactId>rmqtt-embedded</artifactId><version>${project.version}</version></dependency>
    <!-- It is under the LGPL, so it stays a jar of its own. -->
    <dependency><groupId>com.electronwill.night-config</groupId><artifactId>toml</artifactId></dependency>
    <!-- All other compile-scope dependencies are shaded into the jar. Of the next three it includes only a part. -->
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.core</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.session.storage</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.support</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.acl</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.auth.file</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.auth.http</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.auth.jwt</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.ban</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.bridge</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.bridge.mqtt</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.bridge.nats</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.bridge.reductstore</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.message.storage</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.session.storage.redis</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.queue</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.sparkplug</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.sys.topic</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.topic</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.web.hook</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.cm</artifactId><scope>compile</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.condition</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.framework</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.eclipse.paho</groupId><artifactId>org.eclipse.paho.client.mqttv3</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><artifactId>maven-source-plugin</artifactId></plugin>
      <plugin><artifactId>maven-javadoc-plugin</artifactId></plugin>
      <!-- otherwise the next build would shade the shaded jar -->
      <plugin><artifactId>maven-jar-plugin</artifactId><configuration><forceCreation>true</forceCreation></configuration></plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <dependencyReducedPomLocation>${project.build.directory}/pom.xml</dependencyReducedPomLocation>
          <!-- what rmqtt-embedded lacks; the other libraries are inside the bundles -->
          <artifactSet>
            <includes>
              <include>org.rmqtt:org.rmqtt.*</include>
              <include>org.osgi:org.osgi.service.cm</include>
              <include>com.google.guava:guava</include>
              <include>com.google.guava:failureaccess</include>
              <include>com.google.code.gson:gson</include>
              <include>io.netty:netty-codec-mqtt</include>
            </includes>
            <excludes>
              <exclude>org.rmqtt:org.rmqtt.api</exclude>
              <exclude>org.rmqtt:org.rmqtt.state</exclude>
              <exclude>org.rmqtt:org.rmqtt.topic.tree</exclude>
              <exclude>org.rmqtt:org.rmqtt.transport</exclude>
              <exclude>org.rmqtt:org.rmqtt.wire</exclude>
            </excludes>
          </artifactSet>
          <!-- The first four must match those of rmqtt-embedded. -->
          <relocations>
            <relocation><pattern>io.netty</pattern><shadedPattern>org.rmqtt.shaded.io.netty</shadedPattern></relocation>
            <relocation><pattern>com.google</pattern><shadedPattern>org.rmqtt.shaded.com.google</shadedPattern></relocation>
            <relocation><pattern>org.slf4j</pattern><shadedPattern>org.rmqtt.shaded.org.slf4j</shadedPattern></relocation>
            <relocation><pattern>org.osgi</pattern><shadedPattern>org.rmqtt.shaded.org.osgi</shadedPattern></relocation>
            <relocation><pattern>io.nats</pattern><shadedPattern>org.rmqtt.shaded.io.nats</shadedPattern></relocation>
            <relocation><pattern>org.apache.commons</pattern><shadedPattern>org.rmqtt.shaded.org.apache.commons</shadedPattern></relocation>
            <relocation><pattern>org.bouncycastle</pattern><shadedPattern>org.rmqtt.shaded.org.bouncycastle</shadedPattern></relocation>
            <relocation><pattern>org.jose4j</pattern><shadedPattern>org.rmqtt.shaded.org.jose4j</shadedPattern></relocation>
            <relocation><pattern>redis.clients</pattern><shadedPattern>org.rmqtt.shaded.redis.clients</shadedPattern></relocation>
          </relocations>
          <filters>
            <filter>
              <artifact>*:*</artifact>
              <includes><include>**/*.class</include><include>OSGI-INF/*.xml</include><include>META-INF/services/org.rmqtt.*</include></includes>
              <excludes><exclude>org/rmqtt/core/**</exclude><exclude>META-INF/versions/**</exclude><exclude>module-info.class</exclude></excludes>
            </filter>
            <filter><artifact>org.rmqtt:org.rmqtt.session.storage</artifact><includes><include>OSGI-INF/*.xml</include></includes></filter>
            <filter><artifact>org.rmqtt:org.rmqtt.support</artifact><excludes><exclude>org/rmqtt/support/file/**</exclude><exclude>org/rmqtt/support/lock/**</exclude><exclude>org/rmqtt/support/log/**</exclude></excludes></filter>
          </filters>
          <transformers>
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
          <!-- Tests see only the two shaded jars and their dependency, as an application does. -->
          <classpathDependencyScopeExclude>compile</classpathDependencyScopeExclude>
          <additionalClasspathElements>
            <element>${project.basedir}/../org.rmqtt.embedded/target/rmqtt-embedded-${project.version}.jar</element>
          </additionalClasspathElements>
          <additionalClasspathDependencies>
            <dependency><groupId>com.electronwill.night-config</groupId><artifactId>toml</artifactId><version>${night-config.version}</version></dependency>
          </additionalClasspathDependencies>
        </configuration>
      </plugin>
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>flatten-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.rmqtt</groupId>
    <artifactId>rmqtt</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>run</artifactId>
  <packaging>pom</packaging>
  <name>RMQTT server</name>
  <description>The run descriptor of the headless server, the executable jar and the distribution archive.</description>

  <dependencies>
    <!-- ours -->
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.api</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.wire</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.state</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.topic.tree</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.core</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.alarms</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.dashboard</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.transport</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.runtime</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.console</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.config</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.support</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.shell</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.launcher</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.lib.grpc</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.lib.ratis</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.cluster.grpc</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.cluster.raft</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.web.hook</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.acl</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.auth.file</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.auth.http</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.auth.jwt</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.oidc</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.ban</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.flapping</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.cluster.broadcast</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.topic</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.tenants</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.bridge</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.bridge.mqtt</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.bridge.kafka</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.bridge.nats</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.bridge.reductstore</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.expression</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.bridge.sql</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.bridge.http</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.republish</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.link</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.http.api</artifactId><version>${project.version}</version><exclusions><exclusion><groupId>io.micrometer</groupId><artifactId>*</artifactId></exclusion><exclusion><groupId>io.prometheus</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.session.storage</artifactId><version>${project.version}</version><exclusions><exclusion><groupId>org.roaringbitmap</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.session.storage.redis</artifactId><version>${project.version}</version><exclusions><exclusion><groupId>redis.clients</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.message.storage</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.queue</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.sparkplug</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.acme</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.sys.topic</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.opentelemetry</artifactId><version>${project.version}</version><exclusions><exclusion><groupId>io.opentelemetry</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>

    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>

    <!-- tools of the launcher, and no bundles of the server -->
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.mosquitto</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.tools</artifactId><version>${project.version}</version><scope>test</scope></dependency>

    <!-- for other containers, and no bundles of the server -->
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.container</artifactId><version>${project.version}</version><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.http.javax</artifactId><version>${project.version}</version><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.apache.tomcat</groupId><artifactId>tomcat-servlet-api</artifactId><version>${tomcat.servlet-api.version}</version><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>

    <!-- programs that this build runs -->
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.packaging</artifactId><version>${project.version}</version><scope>test</scope></dependency>

    <!-- the SDK: built before this module, and no part of the server -->
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.plugin.template</artifactId><version>${project.version}</version><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>rmqtt-embedded-plugins</artifactId><version>${project.version}</version><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>rmqtt-testkit</artifactId><version>${project.version}</version><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>rmqtt-bom</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>

    <!-- OSGi -->
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.framework</artifactId></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.scr</artifactId><version>${felix.scr.version}</version></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.configadmin</artifactId><version>${felix.configadmin.version}</version></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.metatype</artifactId><version>${felix.metatype.version}</version></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.log</artifactId><version>${felix.log.version}</version></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.inventory</artifactId><version>${felix.inventory.version}</version></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.http.jetty12</artifactId><version>${felix.http.jetty12.version}</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.http.servlet-api</artifactId><version>${felix.http.servlet-api.version}</version></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.gogo.runtime</artifactId><version>${felix.gogo.runtime.version}</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.gogo.command</artifactId><version>${felix.gogo.command.version}</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.healthcheck.api</artifactId><version>${felix.healthcheck.api.version}</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.healthcheck.core</artifactId><version>${felix.healthcheck.core.version}</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.event</artifactId><version>${osgi.event.version}</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.webconsole</artifactId><version>${felix.webconsole.version}</version></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.webconsole.plugins.ds</artifactId><version>${felix.webconsole.ds.version}</version></dependency>
    <dependency><groupId>org.owasp.encoder</groupId><artifactId>encoder</artifactId><version>${owasp.encoder.version}</version></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component</artifactId><version>${osgi.component.version}</version></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.util.promise</artifactId><version>${osgi.promise.version}</version></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.util.function</artifactId><version>${osgi.function.version}</version></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.log</artifactId></dependency>

    <!-- libraries that bundles share -->
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-core</artifactId></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.lib.toml</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.lib.crypto</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>failureaccess</artifactId><version>${guava.failureaccess.version}</version></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId></dependency>

    <!-- Netty and its natives -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-common</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-haproxy</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler-proxy</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-io_uring</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-unix-common</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-native-quic</artifactId><classifier>linux-x86_64</classifier></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-io_uring</artifactId><classifier>linux-x86_64</classifier></dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-tcnative-boringssl-static</artifactId>
      <version>${netty.tcnative.version}</version>
      <classifier>linux-x86_64</classifier>
      <exclusions>
        <exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-classes</artifactId><version>${netty.tcnative.version}</version></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-resolver-maven-plugin</artifactId>
        <configuration>
          <failOnChanges>false</failOnChanges>
          <bndruns><bndrun>rmqtt.bndrun</bndrun></bndruns>
          <includeDependencyManagement>false</includeDependencyManagement>
        </configuration>
        <executions><execution><id>resolve</id><phase>${resolve.phase}</phase><goals><goal>resolve</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-export-maven-plugin</artifactId>
        <configuration>
          <resolve>false</resolve>
          <failOnChanges>true</failOnChanges>
          <bundlesOnly>true</bundlesOnly>
          <targetDir>${project.build.directory}</targetDir>
          <bndruns><bndrun>rmqtt.bndrun</bndrun></bndruns>
          <includeDependencyManagement>false</includeDependencyManagement>
        </configuration>
        <executions><execution><id>export</id><phase>package</phase><goals><goal>export</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>natives</id>
            <phase>package</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/netty</outputDirectory>
              <stripVersion>true</stripVersion>
              <overWriteReleases>true</overWriteReleases>
              <artifactItems>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><version>${netty.version}</version><classifier>linux-aarch_64</classifier></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-transport-native-io_uring</artifactId><version>${netty.version}</version><classifier>linux-aarch_64</classifier></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-codec-native-quic</artifactId><version>${netty.version}</version><classifier>linux-aarch_64</classifier></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><version>${netty.tcnative.version}</version><classifier>linux-aarch_64</classifier></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-codec-native-quic</artifactId><version>${netty.version}</version><classifier>osx-aarch_64</classifier></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><version>${netty.tcnative.version}</version><classifier>osx-aarch_64</classifier></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-codec-native-quic</artifactId><version>${netty.version}</version><classifier>osx-x86_64</classifier></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><version>${netty.tcnative.version}</version><classifier>osx-x86_64</classifier></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-codec-native-quic</artifactId><version>${netty.version}</version><classifier>windows-x86_64</classifier></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><version>${netty.tcnative.version}</version><classifier>windows-x86_64</classifier></artifactItem>
              </artifactItems>
            </configuration>
          </execution>
          <execution>
            <id>launcher</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/launcher</outputDirectory>
              <stripVersion>true</stripVersion>
              <includeArtifactIds>org.rmqtt.launcher,org.apache.felix.framework,picocli,slf4j-api,logback-classic,logback-core</includeArtifactIds>
            </configuration>
          </execution>
          <execution>
            <id>containers</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/containers</outputDirectory>
              <includeArtifactIds>org.rmqtt.container,org.rmqtt.http.javax,tomcat-servlet-api,org.osgi.service.condition,org.apache.felix.framework,slf4j-api,logback-classic,logback-core</includeArtifactIds>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- The export would keep the previous version of an upgraded bundle beside the new one. -->
            <id>clear-export</id>
            <phase>prepare-package</phase>
            <goals><goal>run</goal></goals>
            <configuration><target><delete dir="${project.build.directory}/export"/><delete dir="${project.build.directory}/launcher"/><delete dir="${project.build.directory}/containers"/><delete dir="${project.build.directory}/osgi"/></target></configuration>
          </execution>
          <execution>
            <id>jar</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <!-- Several of Netty's jars for other platforms have a wrong Bundle-NativeCode header. These fragments have none:
                     the launcher installs those of its platform, and Netty extracts the library itself. -->
                <macrodef name="fragment">
                  <attribute name="name"/>
                  <attribute name="host"/>
                  <sequential>
                    <jar destfile="${project.build.directory}/natives/netty-@{name}.jar">
                      <manifest>
                        <attribute name="Bundle-ManifestVersion" value="2"/>
                        <attribute name="Bundle-SymbolicName" value="io.netty.@{name}"/>
                        <attribute name="Bundle-Version" value="${netty.version}"/>
                        <attribute name="Fragment-Host" value="io.netty.@{host}"/>
                      </manifest>
                      <zipfileset src="${project.build.directory}/netty/netty-@{name}.jar" includes="META-INF/native/*,META-INF/*.txt,META-INF/license/*"/>
                    </jar>
                  </sequential>
                </macrodef>
                <fragment name="transport-native-epoll-linux-aarch_64" host="transport-classes-epoll"/>
                <fragment name="transport-native-io_uring-linux-aarch_64" host="transport-classes-io_uring"/>
                <fragment name="codec-native-quic-linux-aarch_64" host="codec-classes-quic"/>
                <fragment name="tcnative-boringssl-static-linux-aarch_64" host="tcnative-classes"/>
                <fragment name="codec-native-quic-osx-aarch_64" host="codec-classes-quic"/>
                <fragment name="tcnative-boringssl-static-osx-aarch_64" host="tcnative-classes"/>
                <fragment name="codec-native-quic-osx-x86_64" host="codec-classes-quic"/>
                <fragment name="tcnative-boringssl-static-osx-x86_64" host="tcnative-classes"/>
                <fragment name="codec-native-quic-windows-x86_64" host="codec-classes-quic"/>
                <fragment name="tcnative-boringssl-static-windows-x86_64" host="tcnative-classes"/>
                <!-- the bundles with their check sums, so that the launcher knows what to unpack and when -->
                <delete dir="${project.build.directory}/sums"/>
                <mkdir dir="${project.build.directory}/sums"/>
                <checksum todir="${project.build.directory}/sums" algorithm="MD5" format="MD5SUM" fileext=".md5">
                  <fileset dir="${project.build.directory}/export/rmqtt" includes="*.jar"/>
                  <fileset dir="${project.build.directory}/natives"/>
                </checksum>
                <concat destfile="${project.build.directory}/index" append="false" fixlastline="yes">
                  <sort><fileset dir="${project.build.directory}/sums" includes="*.md5"/></sort>
                </concat>
                <!-- the bundles are compressed already, and inflating them would delay the first start -->
                <jar destfile="${project.build.directory}/rmqtt.jar" compress="false" filesetmanifest="skip" duplicate="preserve">
                  <manifest>
                    <attribute name="Main-Class" value="org.rmqtt.launcher.JavaCheck"/>
                    <attribute name="Implementation-Title" value="RMQTT"/>
                    <attribute name="Implementation-Version" value="${project.version}"/>
                    <attribute name="Multi-Release" value="true"/>
                    <attribute name="Enable-Native-Access" value="ALL-UNNAMED"/>
                  </manifest>
                  <zipgroupfileset dir="${project.build.directory}/launcher" includes="*.jar"/>
                  <zipfileset dir="${project.build.directory}/export/rmqtt" includes="*.jar" prefix="bundles"/>
                  <zipfileset dir="${project.build.directory}/natives" prefix="bundles"/>
                  <zipfileset file="${project.basedir}/../extensions/operations/org.rmqtt.mosquitto/target/org.rmqtt.mosquitto-${project.version}.jar" fullpath="bundles/mosquitto-import.jar"/>
                  <zipfileset file="${project.basedir}/../platform/org.rmqtt.tools/target/org.rmqtt.tools-${project.version}.jar" fullpath="bundles/tools.jar"/>
                  <zipfileset file="${project.build.directory}/index" fullpath="bundles/index"/>
                </jar>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- the third-party notices, and sdk/, which rmqttd new-plugin looks for next to rmqtt.jar -->
            <id>sdk</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <property name="sdk" location="${project.build.directory}/sdk"/>
                <macrodef name="publish">
                  <attribute name="module"/>
                  <attribute name="artifact"/>
                  <sequential>
                    <copy todir="${sdk}/repository/org/rmqtt/@{artifact}/${project.version}">
                      <fileset dir="${project.basedir}/../@{module}/target" includes="@{artifact}-${project.version}*"/>
                    </copy>
                  </sequential>
                </macrodef>
                <delete dir="${sdk}" defaultexcludes="false"/>
                <publish module="org.rmqtt.api" artifact="org.rmqtt.api"/>
                <publish module="sdk/org.rmqtt.embedded" artifact="rmqtt-embedded"/>
                <publish module="sdk/org.rmqtt.embedded.plugins" artifact="rmqtt-embedded-plugins"/>
                <publish module="sdk/org.rmqtt.testkit" artifact="rmqtt-testkit"/>
                <publish module="sdk/org.rmqtt.bom" artifact="rmqtt-bom"/>
                <copy file="${project.basedir}/../sdk/org.rmqtt.plugin.template/target/org.rmqtt.plugin.template-${project.version}.jar" tofile="${sdk}/example-plugin.jar"/>
                <presetdef name="tool">
                  <java classpath="${org.rmqtt:org.rmqtt.packaging:jar}" fork="true" failonerror="true" logError="true" dir="${project.build.directory}">
                    <jvmarg value="-XX:TieredStopAtLevel=1"/>
                  </java>
                </presetdef>
                <tool classname="org.rmqtt.packaging.ThirdPartyNotices">
                  <arg line="../.. THIRD-PARTY.txt rmqtt.jar"/>
                  <arg value="${sdk}/repository/org/rmqtt/rmqtt-embedded/${project.version}/rmqtt-embedded-${project.version}.jar"/>
                  <arg value="${sdk}/repository/org/rmqtt/rmqtt-embedded-plugins/${project.version}/rmqtt-embedded-plugins-${project.version}.jar"/>
                </tool>
                <tool classname="org.rmqtt.packaging.BrokerCapabilities"><arg line="sdk/repository/broker.bndrun export/rmqtt launcher"/></tool>
                <copy todir="${project.build.directory}/containers"><fileset dir="${project.build.directory}/natives" includes="*linux*" excludes="*io_uring*"/></copy>
                <tool classname="org.rmqtt.packaging.KarafRepository"><arg line="osgi/repository ../karaf/features.xml ${project.version} export/rmqtt containers"/></tool>
                <checksum algorithm="MD5" fileext=".md5"><fileset dir="${sdk}/repository" includes="**/*.jar,**/*.pom"/></checksum>
                <checksum algorithm="SHA-1" fileext=".sha1"><fileset dir="${sdk}/repository" includes="**/*.jar,**/*.pom"/></checksum>
                <copy todir="${sdk}/project" encoding="UTF-8">
                  <fileset dir="${project.basedir}/plugin-project" defaultexcludes="false"/>
                  <filterset>
                    <filter token="rmqtt.version" value="${project.version}"/>
                    <filter token="bnd.version" value="${bnd.version}"/>
                    <filter token="junit.version" value="${junit.version}"/>
                    <filter token="slf4j.version" value="${slf4j.version}"/>
                    <filter token="surefire.version" value="${surefire.version}"/>
                    <filter token="compiler-plugin.version" value="${compiler-plugin.version}"/>
                    <filter token="resources-plugin.version" value="${resources-plugin.version}"/>
                    <filter token="dependency-plugin.version" value="${dependency-plugin.version}"/>
                    <filter token="jar-plugin.version" value="${jar-plugin.version}"/>
                  </filterset>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-indexer-maven-plugin</artifactId>
        <version>${bnd.version}</version>
        <configuration>
          <inputDir>${project.build.directory}/osgi/repository</inputDir>
          <outputFile>${project.build.directory}/osgi/index.xml</outputFile>
          <includeGzip>false</includeGzip>
          <attach>false</attach>
        </configuration>
        <executions><execution><id>index</id><phase>package</phase><goals><goal>local-index</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <configuration>
          <descriptors><descriptor>distribution.xml</descriptor></descriptors>
          <finalName>rmqtt-${project.version}</finalName>
          <appendAssemblyId>false</appendAssemblyId>
          <tarLongFileMode>posix</tarLongFileMode>
        </configuration>
        <executions><execution><id>distribution</id><phase>package</phase><goals><goal>single</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>

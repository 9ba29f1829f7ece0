<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>org.rmqtt</groupId>
  <artifactId>cnf</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>RMQTT build configuration</name>
  <description>Every version in one place, the compiler's rules and the shared plug-in settings.</description>

  <!-- Maven Central requires these four elements in every POM. -->
  <url>${rmqtt.url}</url>
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0</url></license>
  </licenses>
  <developers>
    <developer><id>rmqtt</id><name>The RMQTT project</name></developer>
  </developers>
  <scm child.scm.connection.inherit.append.path="false" child.scm.url.inherit.append.path="false">
    <connection>scm:git:${rmqtt.url}.git</connection>
    <url>${rmqtt.url}</url>
  </scm>

  <properties>
    <!-- a placeholder until the repository has a public address: see RELEASING.md -->
    <rmqtt.url>https://example.org/rmqtt</rmqtt.url>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <compiler.lints>all,-processing,-this-escape</compiler.lints>

    <!-- bnd: export, resolver and testing exist together only up to 7.2.1 -->
    <bnd.version>7.2.1</bnd.version>
    <resolve.phase>none</resolve.phase>
    <!-- run/release sets it to package -->
    <javadoc.phase>none</javadoc.phase>
    <!-- Failsafe itself ignores -DskipTests -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
    <!-- .ci/run adds the group long, .ci/soak both -->
    <rmqtt.excluded.groups>long,soak</rmqtt.excluded.groups>
    <!-- parallel test JVMs of the end-to-end tests, the core and the transport, and of the Raft plug-in; .ci/run raises both -->
    <rmqtt.forks>2</rmqtt.forks>
    <rmqtt.raft.forks>1</rmqtt.raft.forks>
    <!-- detects hangs; a busy host can double the time of the end-to-end tests -->
    <test.timeout.seconds>4200</test.timeout.seconds>
    <!-- of the processes of tests: the optimising compiler would take half of the processor time, for code that ends soon;
         and what a test starts at once is to run at once, whatever the Java release and the number of processors -->
    <argLine>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MetaspaceSize=128m -Djava.util.concurrent.ForkJoinPool.common.parallelism=16</argLine>
    <!-- -Djacoco.skip=false measures what the unit tests cover -->
    <jacoco.skip>true</jacoco.skip>

    <!-- OSGi runtime -->
    <felix.framework.version>8.1.0</felix.framework.version>
    <felix.scr.version>2.3.0</felix.scr.version>
    <felix.configadmin.version>1.10.0</felix.configadmin.version>
    <felix.metatype.version>1.2.4</felix.metatype.version>
    <felix.log.version>1.3.2</felix.log.version>
    <felix.inventory.version>2.0.0</felix.inventory.version>
    <felix.http.jetty12.version>2.0.10</felix.http.jetty12.version>
    <felix.http.servlet-api.version>6.1.0</felix.http.servlet-api.version>
    <felix.http.wrappers.version>6.1.0</felix.http.wrappers.version>
    <felix.gogo.runtime.version>1.1.6</felix.gogo.runtime.version>
    <felix.gogo.command.version>1.1.2</felix.gogo.command.version>
    <felix.healthcheck.api.version>2.0.4</felix.healthcheck.api.version>
    <felix.healthcheck.core.version>2.3.0</felix.healthcheck.core.version>
    <osgi.event.version>1.4.1</osgi.event.version>
    <felix.webconsole.version>5.1.0</felix.webconsole.version>
    <felix.webconsole.ds.version>2.3.0</felix.webconsole.ds.version>
    <owasp.encoder.version>1.6.0</owasp.encoder.version>
    <osgi.annotation.version>8.1.0</osgi.annotation.version>
    <osgi.framework.version>1.10.0</osgi.framework.version>
    <osgi.component.version>1.5.1</osgi.component.version>
    <osgi.metatype.annotations.version>1.4.1</osgi.metatype.annotations.version>
    <tomcat.servlet-api.version>11.0.30</tomcat.servlet-api.version>
    <osgi.condition.version>1.0.0</osgi.condition.version>
    <osgi.cm.version>1.6.1</osgi.cm.version>
    <osgi.log.version>1.5.0</osgi.log.version>
    <osgi.promise.version>1.3.0</osgi.promise.version>
    <osgi.function.version>1.2.0</osgi.function.version>

    <!-- libraries -->
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <netty.version>4.2.22.Final</netty.version>
    <!-- that of Netty's BOM -->
    <netty.tcnative.version>2.0.86.Final</netty.tcnative.version>
    <night-config.version>3.8.3</night-config.version>
    <picocli.version>4.7.7</picocli.version>
    <protobuf.version>4.37.1</protobuf.version>
    <grpc.version>1.86.0</grpc.version>
    <guava.version>33.8.0-jre</guava.version>
    <guava.failureaccess.version>1.0.3</guava.failureaccess.version>
    <gson.version>2.15.0</gson.version>
    <ratis.version>3.3.0</ratis.version>
    <ratis.thirdparty.version>1.1.2</ratis.thirdparty.version>
    <zstd.version>1.6.0-3</zstd.version>
    <lz4.version>1.17.1</lz4.version>
    <snappy.version>1.1.10.13</snappy.version>
    <roaringbitmap.version>2.0.0</roaringbitmap.version>
    <jedis.version>8.0.2</jedis.version>
    <cel.version>0.15.0</cel.version>
    <jackson-core.version>2.23.1</jackson-core.version>
    <re2j.version>1.9</re2j.version>
    <jackson.version>2.23.1</jackson.version>
    <acme4j.version>5.1.0</acme4j.version>
    <spotbugs-annotations.version>4.10.5</spotbugs-annotations.version>
    <jose4j.version>0.9.7</jose4j.version>
    <nimbus.oidc.version>11.39.1</nimbus.oidc.version>
    <kafka.version>4.4.0</kafka.version>
    <jnats.version>2.27.0</jnats.version>
    <tahu.version>1.0.21</tahu.version>
    <jspecify.version>1.0.1</jspecify.version>
    <jetbrains-annotations.version>26.1.0</jetbrains-annotations.version>
    <!-- 5.0 relocates its implementation: the class that the bridge replaces, and the OAuth class that it names -->
    <pulsar.version>4.2.4</pulsar.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <commons-codec.version>1.23.0</commons-codec.version>
    <hikaricp.version>7.1.0</hikaricp.version>
    <postgresql.version>42.7.15</postgresql.version>
    <mariadb.version>4.0.0</mariadb.version>
    <unboundid.version>7.0.7</unboundid.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <marked.version>18.1.3</marked.version>
    <mermaid.version>11.15.0</mermaid.version>
    <uplot.version>1.6.30</uplot.version>
    <paho-js.version>1.1.0</paho-js.version>
    <openapi-generator.version>7.27.0</openapi-generator.version>
    <micrometer.version>1.18.1</micrometer.version>
    <!-- that of Micrometer -->
    <prometheus.version>1.10.0</prometheus.version>

    <!-- tests -->
    <!-- osgi-test does not accept JUnit 6 -->
    <junit.version>5.14.5</junit.version>
    <osgi-test.version>1.3.0</osgi-test.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <jqwik.version>1.9.3</jqwik.version>
    <archunit.version>1.5.1</archunit.version>
    <hivemq-client.version>1.4.2</hivemq-client.version>
    <paho.version>1.2.5</paho.version>
    <jmh.version>1.37</jmh.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <opentelemetry-proto.version>1.11.0-alpha</opentelemetry-proto.version>

    <!-- build -->
    <spotless.version>3.12.0</spotless.version>
    <palantir.version>2.103.0</palantir.version>
    <protobuf-plugin.version>5.1.14</protobuf-plugin.version>
    <jacoco.version>0.8.16</jacoco.version>
    <dependency-plugin.version>3.11.0</dependency-plugin.version>
    <surefire.version>3.7.0</surefire.version>
    <compiler-plugin.version>3.16.0</compiler-plugin.version>
    <resources-plugin.version>3.5.0</resources-plugin.version>
    <jar-plugin.version>3.5.1</jar-plugin.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><version>${osgi.annotation.version}</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.framework</artifactId><version>${osgi.framework.version}</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component</artifactId><version>${osgi.component.version}</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><version>${osgi.component.version}</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.metatype.annotations</artifactId><version>${osgi.metatype.annotations.version}</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.condition</artifactId><version>${osgi.condition.version}</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.cm</artifactId><version>${osgi.cm.version}</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.log</artifactId><version>${osgi.log.version}</version></dependency>
      <!-- @Nullable for NullAway. Unlike JSpecify's it has class retention, so that a bundle needs no import for it. -->
      <dependency><groupId>org.jetbrains</groupId><artifactId>annotations</artifactId><version>${jetbrains-annotations.version}</version><scope>provided</scope></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-core</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.framework</artifactId><version>${felix.framework.version}</version></dependency>
      <dependency><groupId>com.electronwill.night-config</groupId><artifactId>toml</artifactId><version>${night-config.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>${snappy.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><version>${jqwik.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>com.hivemq</groupId><artifactId>hivemq-mqtt-client</artifactId><version>${hivemq-client.version}</version></dependency>
      <dependency><groupId>org.eclipse.paho</groupId><artifactId>org.eclipse.paho.client.mqttv3</artifactId><version>${paho.version}</version></dependency>
      <dependency><groupId>org.eclipse.paho</groupId><artifactId>org.eclipse.paho.mqttv5.client</artifactId><version>${paho.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${compiler-plugin.version}</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <!-- texts put together by plain code: a start makes no classes for that -->
              <arg>-XDstringConcat=inline</arg>
              <arg>-Xlint:${compiler.lints}</arg>
              <arg>-Werror</arg>
              <arg>-parameters</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>${resources-plugin.version}</version></plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>${jar-plugin.version}</version></plugin>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>${dependency-plugin.version}</version></plugin>
        <plugin><artifactId>maven-antrun-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-shade-plugin</artifactId><version>3.6.2</version></plugin>
        <plugin><artifactId>maven-assembly-plugin</artifactId><version>3.8.0</version></plugin>
        <!-- The next three are for the published artifacts: API, embedded broker, test kit and BOM. -->
        <plugin>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.5.0</version>
          <executions><execution><id>sources</id><goals><goal>jar-no-fork</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <!-- the compiler checks the comments of the API -->
            <doclint>none</doclint>
            <quiet>true</quiet>
            <use>false</use>
            <detectOfflineLinks>false</detectOfflineLinks>
            <additionalJOptions><option>-J-XX:TieredStopAtLevel=1</option><option>-J-XX:+UseSerialGC</option></additionalJOptions>
          </configuration>
          <executions><execution><id>javadoc</id><phase>${javadoc.phase}</phase><goals><goal>jar</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <!-- Writes a POM without a parent. List it last, so that it sees the dependencies that shading leaves. -->
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>flatten-maven-plugin</artifactId>
          <version>1.10.2</version>
          <configuration>
            <flattenMode>ossrh</flattenMode>
            <updatePomFile>true</updatePomFile>
            <outputDirectory>${project.build.directory}</outputDirectory>
            <flattenedPomFilename>${project.build.finalName}.pom</flattenedPomFilename>
          </configuration>
          <executions><execution><id>flatten</id><phase>package</phase><goals><goal>flatten</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <excludedGroups>${rmqtt.excluded.groups}</excludedGroups>
            <trimStackTrace>false</trimStackTrace>
            <forkedProcessTimeoutInSeconds>${test.timeout.seconds}</forkedProcessTimeoutInSeconds>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <excludedGroups>${rmqtt.excluded.groups}</excludedGroups>
            <trimStackTrace>false</trimStackTrace>
            <forkedProcessTimeoutInSeconds>${test.timeout.seconds}</forkedProcessTimeoutInSeconds>
          </configuration>
          <executions>
            <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>biz.aQute.bnd</groupId>
          <artifactId>bnd-maven-plugin</artifactId>
          <version>${bnd.version}</version>
          <extensions>true</extensions>
          <configuration><bndfile>bnd.bnd</bndfile></configuration>
          <executions><execution><id>jar</id><goals><goal>jar</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <groupId>biz.aQute.bnd</groupId>
          <artifactId>bnd-resolver-maven-plugin</artifactId>
          <version>${bnd.version}</version>
        </plugin>
        <plugin>
          <groupId>biz.aQute.bnd</groupId>
          <artifactId>bnd-export-maven-plugin</artifactId>
          <version>${bnd.version}</version>
        </plugin>
        <plugin>
          <groupId>biz.aQute.bnd</groupId>
          <artifactId>bnd-testing-maven-plugin</artifactId>
          <version>${bnd.version}</version>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${spotless.version}</version>
          <configuration>
            <java>
              <palantirJavaFormat><version>${palantir.version}</version></palantirJavaFormat>
              <removeUnusedImports/>
            </java>
          </configuration>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>${protobuf-plugin.version}</version>
          <configuration>
            <protoc>${protobuf.version}</protoc>
          </configuration>
          <executions><execution><goals><goal>generate</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <groupId>org.jacoco</groupId>
          <artifactId>jacoco-maven-plugin</artifactId>
          <version>${jacoco.version}</version>
          <executions>
            <execution><id>agent</id><goals><goal>prepare-agent</goal></goals></execution>
            <execution><id>report</id><phase>verify</phase><goals><goal>report</goal></goals></execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>java</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>${maven.compiler.release}</version>
                  <message>This is Java ${java.version}; the build requires JDK ${maven.compiler.release} or later. Install one and set JAVA_HOME.</message>
                </requireJavaVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId></plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- for the linters and the third-party notices -->
            <id>classpath</id>
            <phase>prepare-package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration><outputFile>${project.build.directory}/classpath.txt</outputFile></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

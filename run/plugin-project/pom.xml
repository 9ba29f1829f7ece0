<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>@package@</groupId>
  <artifactId>@name@</artifactId>
  <version>1.0.0-SNAPSHOT</version>

  <properties>
    <rmqtt.version>@rmqtt.version@</rmqtt.version>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <repositories>
    <!-- The broker's artifacts. .mvn/maven.config names this directory too, because a mirror of * would hide it. -->
    <repository>
      <id>rmqtt-sdk</id>
      <url>${project.baseUri}repository</url>
      <snapshots><updatePolicy>always</updatePolicy></snapshots>
    </repository>
  </repositories>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.rmqtt</groupId>
        <artifactId>rmqtt-bom</artifactId>
        <version>${rmqtt.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- Add your libraries here, without a scope. They are embedded in the bundle with their own dependencies. -->

    <!-- The broker provides these at run time. -->
    <dependency><groupId>org.rmqtt</groupId><artifactId>org.rmqtt.api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.framework</artifactId><scope>provided</scope></dependency>

    <!-- bnd turns these annotations into the bundle's metadata. -->
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.metatype.annotations</artifactId><scope>provided</scope></dependency>

    <dependency><groupId>org.rmqtt</groupId><artifactId>rmqtt-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>@junit.version@</version><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk14</artifactId><version>@slf4j.version@</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <!-- Without a version in its name, a new jar replaces the deployed one. -->
    <finalName>${project.artifactId}</finalName>
    <plugins>
      <plugin>
        <!-- Lists the libraries for bnd.bnd. -->
        <artifactId>maven-dependency-plugin</artifactId>
        <version>@dependency-plugin.version@</version>
        <executions>
          <execution>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputProperty>libraries</outputProperty>
              <fileSeparator>/</fileSeparator>
              <pathSeparator>,</pathSeparator>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-maven-plugin</artifactId>
        <version>@bnd.version@</version>
        <extensions>true</extensions>
        <executions><execution><id>jar</id><goals><goal>jar</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <!-- Fails the build if the bundle would not resolve in the broker. -->
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-export-maven-plugin</artifactId>
        <version>@bnd.version@</version>
        <configuration>
          <bndruns><bndrun>resolve.bndrun</bndrun></bndruns>
          <bundles><bundle>${project.build.directory}/${project.build.finalName}.jar</bundle></bundles>
          <useMavenDependencies>false</useMavenDependencies>
          <resolve>true</resolve>
          <failOnChanges>false</failOnChanges>
          <reportOptional>false</reportOptional>
          <bundlesOnly>true</bundlesOnly>
        </configuration>
        <executions><execution><id>resolve</id><goals><goal>export</goal></goals></execution></executions>
      </plugin>
      <plugin><artifactId>maven-resources-plugin</artifactId><version>@resources-plugin.version@</version></plugin>
      <plugin><artifactId>maven-compiler-plugin</artifactId><version>@compiler-plugin.version@</version></plugin>
      <plugin><artifactId>maven-surefire-plugin</artifactId><version>@surefire.version@</version></plugin>
      <plugin><artifactId>maven-jar-plugin</artifactId><version>@jar-plugin.version@</version></plugin>
    </plugins>
  </build>
</project>

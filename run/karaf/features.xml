<?xml version="1.0" encoding="UTF-8"?>
<!-- The build replaces each symbolic name by the URL of its bundle. -->
<features xmlns="http://karaf.apache.org/xmlns/features/v1.6.0" name="rmqtt-@version@">

  <feature name="rmqtt" version="@version@" description="A durable MQTT broker with one listener">
    <config name="org.rmqtt.node">
      # Unique in a cluster.
      id = 1
    </config>
    <config name="org.rmqtt.plugins">
      # An installed plug-in runs when it has a configuration, unless it is named here.
      disabled_default_startups =
    </config>
    <config name="org.rmqtt.mqtt">
      # See the manual for the keys.
    </config>
    <config name="org.rmqtt.session.storage">
      # See the manual for the keys.
    </config>
    <config name="org.rmqtt.acl">
      # Without the key rules, clients may use all topics but $SYS.
    </config>
    <config name="org.rmqtt.ban">
      # Bans are managed through the HTTP API.
    </config>
    <config name="org.rmqtt.transport.listener-tcp.local">
      addr = 127.0.0.1:1883
      allow_anonymous = local
    </config>

    <bundle start-level="30" dependency="true">org.osgi.util.function</bundle>
    <bundle start-level="30" dependency="true">org.osgi.util.promise</bundle>
    <bundle start-level="30" dependency="true">org.osgi.service.component</bundle>
    <bundle start-level="30" dependency="true">org.osgi.service.condition</bundle>
    <bundle start-level="30" dependency="true">org.apache.felix.scr</bundle>

    <!-- With those that the others import optionally: Karaf would restart the broker to add them later. -->
    <bundle start-level="75">com.github.luben.zstd-jni</bundle>
    <bundle start-level="75">com.google.protobuf</bundle>
    <bundle start-level="75">lz4-java</bundle>
    <bundle start-level="75">io.netty.buffer</bundle>
    <bundle start-level="75">io.netty.codec-base</bundle>
    <bundle start-level="75">io.netty.codec-classes-quic</bundle>
    <bundle start-level="75">io.netty.codec-compression</bundle>
    <bundle start-level="75">io.netty.codec-haproxy</bundle>
    <bundle start-level="75">io.netty.codec-http</bundle>
    <bundle start-level="75">io.netty.common</bundle>
    <bundle start-level="75">io.netty.handler</bundle>
    <bundle start-level="75">io.netty.resolver</bundle>
    <bundle start-level="75">io.netty.tcnative-classes</bundle>
    <bundle start-level="75">io.netty.transport</bundle>
    <bundle start-level="75">io.netty.transport-classes-epoll</bundle>
    <bundle start-level="75">io.netty.transport-classes-io_uring</bundle>
    <bundle start-level="75">io.netty.transport-native-unix-common</bundle>
    <bundle start-level="75">org.rmqtt.api</bundle>
    <bundle start-level="75">org.rmqtt.lib.crypto</bundle>
    <bundle start-level="75">org.rmqtt.lib.toml</bundle>
    <bundle start-level="75">org.rmqtt.state</bundle>
    <bundle start-level="75">org.rmqtt.support</bundle>
    <bundle start-level="75">org.rmqtt.wire</bundle>

    <!-- Karaf stops the highest level first: listeners and plug-ins, then the storage, then the core. -->
    <bundle start-level="76">org.rmqtt.topic.tree</bundle>
    <bundle start-level="76">org.rmqtt.core</bundle>
    <bundle start-level="77">org.rmqtt.container</bundle>
    <bundle start-level="78">org.rmqtt.session.storage</bundle>
    <bundle start-level="78">org.rmqtt.acl</bundle>
    <bundle start-level="78">org.rmqtt.ban</bundle>
    <bundle start-level="79">org.rmqtt.transport</bundle>
  </feature>

  <feature name="rmqtt-linux-x86_64" version="@version@" description="Native libraries for epoll, BoringSSL, QUIC and Unix sockets">
    <feature version="@version@">rmqtt</feature>
    <bundle start-level="75">io.netty.transport-native-epoll.linux-x86_64</bundle>
    <bundle start-level="75">io.netty.codec-native-quic.linux-x86_64</bundle>
    <bundle start-level="75">io.netty.tcnative-boringssl-static</bundle>
  </feature>

  <feature name="rmqtt-linux-aarch64" version="@version@" description="Native libraries for epoll, BoringSSL, QUIC and Unix sockets">
    <feature version="@version@">rmqtt</feature>
    <bundle start-level="75">io.netty.transport-native-epoll-linux-aarch_64</bundle>
    <bundle start-level="75">io.netty.codec-native-quic-linux-aarch_64</bundle>
    <bundle start-level="75">io.netty.tcnative-boringssl-static-linux-aarch_64</bundle>
  </feature>

  <feature name="rmqtt-libraries" version="@version@" hidden="true" description="What several plug-ins use">
    <feature version="@version@">rmqtt</feature>
    <bundle start-level="75">com.google.gson</bundle>
    <bundle start-level="75">com.google.guava</bundle>
    <bundle start-level="75">com.google.guava.failureaccess</bundle>
    <bundle start-level="75">org.xerial.snappy.snappy-java</bundle>
    <bundle start-level="75">io.netty.codec-http2</bundle>
    <bundle start-level="75">io.netty.codec-socks</bundle>
    <bundle start-level="75">io.netty.handler-proxy</bundle>
    <bundle start-level="75">org.rmqtt.lib.grpc</bundle>
  </feature>

  <feature name="rmqtt-cluster-raft" version="@version@" description="The Raft cluster">
    <feature version="@version@">rmqtt-libraries</feature>
    <config name="org.ops4j.pax.logging" append="true">
      # Ratis logs each step of an election, and each failed heartbeat.
      log4j2.logger.rmqttratis.name = org.apache.ratis
      log4j2.logger.rmqttratis.level = ERROR
    </config>
    <bundle start-level="75">org.rmqtt.lib.ratis</bundle>
    <bundle start-level="79">org.rmqtt.cluster.grpc</bundle>
    <bundle>org.rmqtt.cluster.raft</bundle>
  </feature>

  <feature name="rmqtt-cluster-broadcast" version="@version@" description="The cluster without a quorum">
    <feature version="@version@">rmqtt-libraries</feature>
    <bundle start-level="79">org.rmqtt.cluster.grpc</bundle>
    <bundle>org.rmqtt.cluster.broadcast</bundle>
  </feature>

  <feature name="rmqtt-http-api" version="@version@" hidden="true" description="The HTTP API and the dashboard, without a server">
    <feature version="@version@">rmqtt-libraries</feature>
    <config name="org.rmqtt.http.api">
      # Requests need a credential, such as the token in the file admin-token of the data directory.
    </config>
    <bundle>org.rmqtt.alarms</bundle>
    <bundle>org.rmqtt.http.api</bundle>
    <bundle>org.rmqtt.dashboard</bundle>
  </feature>

  <feature name="rmqtt-http-pax-web" version="@version@" description="The HTTP API and the dashboard, on Karaf's HTTP service">
    <feature version="@version@">rmqtt-http-api</feature>
    <feature>pax-web-http-whiteboard</feature>
    <!-- Felix's servlet API also exports javax.servlet, so Karaf would restart Pax Web for it. -->
    <bundle start-level="30">org.apache.tomcat-servlet-api</bundle>
    <bundle>org.rmqtt.http.javax</bundle>
  </feature>

  <feature name="rmqtt-http" version="@version@" description="The HTTP API and the dashboard, with an HTTP service">
    <feature version="@version@">rmqtt-http-api</feature>
    <config name="org.apache.felix.http">
      org.apache.felix.http.host = 127.0.0.1
      org.osgi.service.http.port = 6060
      # For client ids and topics with a slash in the paths of the API.
      org.eclipse.jetty.UriComplianceMode = LEGACY
    </config>
    <bundle start-level="30">org.apache.felix.http.servlet-api</bundle>
    <bundle start-level="30">org.apache.felix.http.jetty12</bundle>
  </feature>

  <feature name="rmqtt-auth" version="@version@" description="Password file, HTTP, JSON Web Tokens, tenants and flapping">
    <feature version="@version@">rmqtt-libraries</feature>
    <bundle>org.rmqtt.auth.file</bundle>
    <bundle>org.rmqtt.auth.http</bundle>
    <bundle>org.rmqtt.auth.jwt</bundle>
    <bundle>org.rmqtt.tenants</bundle>
    <bundle>org.rmqtt.flapping</bundle>
  </feature>

  <feature name="rmqtt-bridges" version="@version@" description="Bridges, links between sites and republishing">
    <feature version="@version@">rmqtt-libraries</feature>
    <config name="org.ops4j.pax.logging" append="true">
      # The client logs hundreds of lines per second while its server is down. The bridge reports that itself.
      log4j2.logger.rmqttkafka.name = org.apache.kafka
      log4j2.logger.rmqttkafka.level = ERROR
    </config>
    <bundle start-level="75">io.netty.codec-mqtt</bundle>
    <bundle start-level="75">org.rmqtt.expression</bundle>
    <bundle>org.rmqtt.bridge</bundle>
    <bundle>org.rmqtt.bridge.http</bundle>
    <bundle>org.rmqtt.bridge.kafka</bundle>
    <bundle>org.rmqtt.bridge.mqtt</bundle>
    <bundle>org.rmqtt.bridge.nats</bundle>
    <bundle>org.rmqtt.bridge.reductstore</bundle>
    <bundle>org.rmqtt.bridge.sql</bundle>
    <bundle>org.rmqtt.link</bundle>
    <bundle>org.rmqtt.republish</bundle>
  </feature>

  <feature name="rmqtt-messaging" version="@version@" description="Topic rewriting, auto-subscription, point-to-point messages and work queues">
    <feature version="@version@">rmqtt-libraries</feature>
    <bundle>org.rmqtt.topic</bundle>
    <bundle>org.rmqtt.queue</bundle>
  </feature>

  <feature name="rmqtt-storage" version="@version@" description="Sessions in Redis">
    <feature version="@version@">rmqtt</feature>
    <bundle start-level="78">org.rmqtt.session.storage.redis</bundle>
  </feature>

  <feature name="rmqtt-operations" version="@version@" description="Alarms, $SYS topics and web hooks">
    <feature version="@version@">rmqtt-libraries</feature>
    <config name="org.rmqtt.sys.topic">
      # See the manual for the keys.
    </config>
    <bundle>org.rmqtt.alarms</bundle>
    <bundle>org.rmqtt.sys.topic</bundle>
    <bundle>org.rmqtt.web.hook</bundle>
  </feature>

  <!-- These plug-ins act as soon as they are installed, so they are in no group. -->

  <feature name="rmqtt-message-storage" version="@version@" description="Messages for clients that subscribe later">
    <feature version="@version@">rmqtt-storage</feature>
    <config name="org.rmqtt.message.storage">
      # See the manual for the keys.
    </config>
    <bundle>org.rmqtt.message.storage</bundle>
  </feature>

  <feature name="rmqtt-sparkplug" version="@version@" description="Retains Sparkplug birth certificates">
    <feature version="@version@">rmqtt</feature>
    <config name="org.rmqtt.sparkplug">
      # See the manual for the keys.
    </config>
    <bundle>org.rmqtt.sparkplug</bundle>
  </feature>

  <feature name="rmqtt-opentelemetry" version="@version@" description="Exports metrics to an OpenTelemetry collector">
    <feature version="@version@">rmqtt</feature>
    <bundle>org.rmqtt.opentelemetry</bundle>
  </feature>

  <feature name="rmqtt-acme" version="@version@" description="Obtains a certificate from an ACME CA">
    <feature version="@version@">rmqtt</feature>
    <bundle>org.rmqtt.acme</bundle>
  </feature>

  <feature name="rmqtt-oidc" version="@version@" description="Single sign-on for operators">
    <feature version="@version@">rmqtt</feature>
    <bundle>org.rmqtt.oidc</bundle>
  </feature>
</features>

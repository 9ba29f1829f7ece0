<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>distribution</id>
  <formats><format>tar.gz</format></formats>
  <baseDirectory>rmqtt-${project.version}</baseDirectory>
  <files>
    <file><source>rmqttd</source><outputDirectory>bin</outputDirectory><fileMode>0755</fileMode></file>
    <file><source>rmqttd.cmd</source><outputDirectory>bin</outputDirectory></file>
    <file><source>cluster</source><outputDirectory>bin</outputDirectory><fileMode>0755</fileMode></file>
    <file><source>target/rmqtt.jar</source><outputDirectory>.</outputDirectory></file>
    <file><source>rmqtt.bndrun</source><outputDirectory>osgi</outputDirectory></file>
    <file><source>../LICENSE</source><outputDirectory>.</outputDirectory></file>
    <file><source>../NOTICE</source><outputDirectory>.</outputDirectory></file>
    <file><source>target/THIRD-PARTY.txt</source><outputDirectory>.</outputDirectory></file>
    <file><source>plugins.README</source><outputDirectory>plugins</outputDirectory><destName>README</destName></file>
  </files>
  <fileSets>
    <fileSet><directory>../extensions/operations/org.rmqtt.dashboard/target/classes/dashboard/manual</directory><outputDirectory>.</outputDirectory></fileSet>
    <fileSet><directory>../config</directory><outputDirectory>config</outputDirectory><excludes><exclude>passwd</exclude></excludes></fileSet>
    <fileSet><directory>.</directory><includes><include>rmqtt.service</include><include>Dockerfile</include><include>entrypoint</include><include>healthcheck</include><include>compose.yaml</include><include>haproxy.cfg</include><include>helm/**</include><include>kubernetes.yaml</include><include>kubernetes-rollout-policy.yaml</include><include>grafana-dashboard.json</include><include>prometheus-alerts.yaml</include></includes><outputDirectory>deploy</outputDirectory></fileSet>
    <fileSet><directory>target/sdk</directory><outputDirectory>sdk</outputDirectory><useDefaultExcludes>false</useDefaultExcludes></fileSet>
    <fileSet><directory>target/osgi</directory><outputDirectory>osgi</outputDirectory></fileSet>
  </fileSets>
</assembly>

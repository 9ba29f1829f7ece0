<?xml version="1.0" encoding="UTF-8"?>
<beans xmlns="http://www.springframework.org/schema/beans" xmlns:int="http://www.springframework.org/schema/integration"
       xmlns:c="http://www.springframework.org/schema/c" xmlns:p="http://www.springframework.org/schema/p"
       xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
       xsi:schemaLocation="http://www.springframework.org/schema/beans https://www.springframework.org/schema/beans/spring-beans.xsd
           http://www.springframework.org/schema/integration https://www.springframework.org/schema/integration/spring-integration.xsd">
  <bean class="org.springframework.context.support.PropertySourcesPlaceholderConfigurer"/>
  <bean id="options" class="org.eclipse.paho.mqttv5.client.MqttConnectionOptions" p:serverURIs="ssl://${MQTT_HOST}:${MQTT_PORT}"
        p:userName="${MQTT_USER}" p:password="${MQTT_PASSWORD}" p:automaticReconnect="true"/>
  <bean class="org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter"
        c:_0-ref="options" c:_1="${TOPIC}-in" c:_2="#{new String[] {'${TOPIC}/in/+'}}" p:outputChannelName="states"/>
  <int:outbound-channel-adapter id="states">
    <bean class="org.springframework.integration.mqtt.outbound.Mqttv5PahoMessageHandler"
          c:_0-ref="options" c:_1="${TOPIC}-out" p:defaultTopic="${TOPIC}/out"/>
  </int:outbound-channel-adapter>
</beans>

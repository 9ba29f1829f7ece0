"""Paho with MQTT 5 and an assigned client id sends three messages to itself, one at a time: limits.py PORT QOS"""
import sys

from paho.mqtt import client as mqtt

PORT, QOS = map(int, sys.argv[1:])
received = []


def on_message(_client, _data, message):
    received.append(message)
    client.publish("paho", "hello", QOS)


client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, protocol=mqtt.MQTTv5)
client.on_connect = lambda *_: client.subscribe("paho", 2)
client.on_subscribe = lambda *_: client.publish("paho", "hello", QOS)
client.on_message = on_message
properties = mqtt.Properties(mqtt.PacketTypes.CONNECT)
properties.SessionExpiryInterval = 0xFFFFFFFF
client.connect("127.0.0.1", PORT, properties=properties)
while len(received) < 3:
    if error := client.loop():
        sys.exit(mqtt.error_string(error))
client.disconnect()
print(received[-1].payload.decode())

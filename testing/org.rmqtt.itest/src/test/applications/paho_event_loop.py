"""Drives Paho as Home Assistant does: with MQTT 5, and with one loop_read() each time that the socket is readable."""
import select
import time
from os import environ

from paho.mqtt import client as mqtt

client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, protocol=mqtt.MQTTv5)
client.username_pw_set(environ["MQTT_USER"], environ["MQTT_PASSWORD"])
client.tls_set(environ["MQTT_CA"])
client.on_connect = lambda *_: client.subscribe(environ["TOPIC"] + "/in/+")
client.on_message = lambda _client, _data, message: client.publish(environ["TOPIC"] + "/out", message.payload)
while True:
    try:
        # It sends no pings, because a PINGRESP would release a packet that is stuck in a TLS record.
        client.connect(environ["MQTT_HOST"], int(environ["MQTT_PORT"]), keepalive=600)
        while socket := client.socket():
            readable, _, _ = select.select([socket], [socket] if client.want_write() else [], [])
            if readable:
                client.loop_read()
            client.loop_write()
    except OSError as error:
        print(error, flush=True)
    time.sleep(0.2)

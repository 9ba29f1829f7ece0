"""Starts Home Assistant, and adds its MQTT integration with the requests that its web pages send.

The sensors come from MQTT discovery. An automation publishes each state that Home Assistant shows.
"""
import subprocess
import sys
import time
from os import environ
from pathlib import Path

import requests

URL = "http://127.0.0.1:8123/"
session = requests.Session()


def post(path, **arguments):
    response = session.post(URL + path, timeout=120, **arguments)
    if not response.ok:
        raise RuntimeError(f"{path}: {response.status_code} {response.text}")
    return response.json()


def wait_for(path, text):
    while server.poll() is None:
        try:
            if text in session.get(URL + path, timeout=120).text:
                return
        except requests.ConnectionError:
            pass
        time.sleep(0.5)
    sys.exit("Home Assistant has exited")


def create_owner():
    wait_for("api/onboarding", '"step"')
    owner = {"client_id": URL, "name": "Owner", "username": "owner", "password": "test-password", "language": "en"}
    code = post("api/onboarding/users", json=owner)["auth_code"]
    token = post("auth/token", data={"client_id": URL, "grant_type": "authorization_code", "code": code})
    session.headers["Authorization"] = "Bearer " + token["access_token"]


def add_mqtt():
    upload = post("api/file_upload", files={"file": ("ca.pem", Path(environ["MQTT_CA"]).read_bytes())})
    flow = post("api/config/config_entries/flow", json={"handler": "mqtt"})
    form = {
        "broker": environ["MQTT_HOST"],
        "port": int(environ["MQTT_PORT"]),
        "username": environ["MQTT_USER"],
        "password": environ["MQTT_PASSWORD"],
        "other_settings": {"set_client_cert": False, "set_ca_cert": "custom", "certificate": upload["file_id"]},
    }
    result = post("api/config/config_entries/flow/" + flow["flow_id"], json=form)
    if result["type"] != "create_entry":
        sys.exit(f"Home Assistant has rejected the broker: {result.get('errors')}")


Path("configuration.yaml").write_text("""
automation:
  mode: queued
  max: 1000
  triggers: {trigger: event, event_type: state_changed}
  conditions: "{{ trigger.event.data.entity_id is match('sensor.probe') and trigger.event.data.new_state.state is is_number }}"
  actions: {action: mqtt.publish, data: {topic: %s/out, payload: "{{ trigger.event.data.new_state.state }}"}}
""" % environ["TOPIC"])
server = subprocess.Popen([sys.executable, "-m", "homeassistant", "--config", ".", "--skip-pip"])
try:
    create_owner()
    wait_for("api/core/state", '"RUNNING"')
    add_mqtt()
    server.wait()
finally:
    server.kill()

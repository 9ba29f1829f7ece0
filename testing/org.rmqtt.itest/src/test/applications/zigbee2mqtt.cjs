// zigbee2mqtt's own settings, event bus and MQTT class. The rest of it needs a Zigbee adapter.
const EventBus = require('zigbee2mqtt/dist/eventBus').default;
const Mqtt = require('zigbee2mqtt/dist/mqtt').default;

require('zigbee2mqtt/dist/util/logger').default.init();
const events = new EventBus();
const mqtt = new Mqtt(events);
events.onMQTTMessage(mqtt, async ({ topic, message }) => {
  if (topic.startsWith('zigbee2mqtt/in/')) {
    await mqtt.publish('out', message);
  }
});
// The device list of a large network, which also comes back through its subscription.
mqtt.connect().then(() => mqtt.publish('bridge/devices', ' '.repeat(1_900_000), { clientOptions: { retain: true }, skipLog: true }));

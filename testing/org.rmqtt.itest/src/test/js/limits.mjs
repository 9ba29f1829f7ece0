// MQTT.js with MQTT 5 sends three messages to itself, one at a time: node limits.mjs PORT QOS
import mqtt from 'mqtt';

const [port, qos] = process.argv.slice(2).map(Number);
const client = await mqtt.connectAsync({
  host: '127.0.0.1', port, protocolVersion: 5, reconnectPeriod: 0, autoAssignTopicAlias: true, properties: { sessionExpiryInterval: 0xFFFFFFFF },
});
await client.subscribeAsync('js', { qos: 2 });
let last;
for (let i = 0; i < 3; i++) {
  const echo = new Promise(resolve => client.once('message', (_, payload) => resolve(payload)));
  await client.publishAsync('js', 'hello', { qos });
  last = await echo;
}
await client.endAsync();
console.log(last.toString());

/** Tests plug-ins from outside: a {@link org.rmqtt.testkit.TestClient} talks to an embedded broker that runs the plug-in. */
package org.rmqtt.testkit;

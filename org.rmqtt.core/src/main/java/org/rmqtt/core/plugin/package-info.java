/** What plug-ins have hung into the broker: the hooks that it asks and the listeners that it tells. */
package org.rmqtt.core.plugin;

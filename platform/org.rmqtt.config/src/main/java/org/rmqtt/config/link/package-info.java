/** Gives {@code org.rmqtt.support.link} the configuration of a running or stopped node. */
package org.rmqtt.config.link;

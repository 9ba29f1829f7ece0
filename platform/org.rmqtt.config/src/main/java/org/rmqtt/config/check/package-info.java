/** {@code rmqttd check}, which runs without the framework. */
package org.rmqtt.config.check;

/** What a broker needs in a container other than {@code rmqttd}. */
package org.rmqtt.container;

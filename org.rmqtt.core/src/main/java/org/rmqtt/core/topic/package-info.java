/** Topic names with a special meaning to the broker. */
package org.rmqtt.core.topic;

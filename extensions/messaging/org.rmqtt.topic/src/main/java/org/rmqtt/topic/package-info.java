/** The three plug-ins that work on topics. */
package org.rmqtt.topic;

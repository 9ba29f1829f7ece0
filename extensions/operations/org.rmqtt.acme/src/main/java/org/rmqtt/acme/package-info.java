/** The plug-in {@code rmqtt-acme}. */
package org.rmqtt.acme;

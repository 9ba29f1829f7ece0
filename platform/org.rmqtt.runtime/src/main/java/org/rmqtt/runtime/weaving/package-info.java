/** Lets {@link java.util.ServiceLoader} find the providers that a deployed bundle embeds. */
package org.rmqtt.runtime.weaving;

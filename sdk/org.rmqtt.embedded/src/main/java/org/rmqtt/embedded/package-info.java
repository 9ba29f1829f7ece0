/** The broker as a library; begin with {@link org.rmqtt.embedded.Rmqtt}. */
package org.rmqtt.embedded;

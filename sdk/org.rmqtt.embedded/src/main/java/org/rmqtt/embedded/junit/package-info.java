/** Brokers for tests with JUnit Jupiter. */
package org.rmqtt.embedded.junit;

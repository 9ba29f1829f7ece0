/** The counters and histograms of the broker. */
package org.rmqtt.core.metrics;

/** The figures of a node: now, in the past, and as a page for Prometheus. */
package org.rmqtt.http.api.figures;

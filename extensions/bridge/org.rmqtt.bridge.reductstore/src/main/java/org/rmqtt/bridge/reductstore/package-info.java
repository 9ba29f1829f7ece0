/** The bridge to ReductStore, by its HTTP API. */
package org.rmqtt.bridge.reductstore;

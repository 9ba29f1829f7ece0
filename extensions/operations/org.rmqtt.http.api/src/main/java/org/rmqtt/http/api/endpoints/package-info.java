/** The paths below {@code /api/v1}, by subject. Those of alarms and traces are with what they show, in {@code watch}. */
package org.rmqtt.http.api.endpoints;

/** Divides the time of a session loop between the connections and jobs that run on it. */
package org.rmqtt.core.limits.budget;

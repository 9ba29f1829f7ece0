/** Records and logs which clients are throttled. It throttles nothing itself. */
package org.rmqtt.core.limits.throttle;

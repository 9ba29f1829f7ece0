/** The capacity of queues and of session storages, as their owners advertise it to all nodes. */
package org.rmqtt.core.limits.capacity;

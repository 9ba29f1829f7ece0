/** The single node: its standalone state and log, and how another state replaces them. It uses nothing of the cluster. */
package org.rmqtt.core.node;

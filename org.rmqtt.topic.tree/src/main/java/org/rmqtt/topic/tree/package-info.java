/** The default implementation of the topic indexes. */
package org.rmqtt.topic.tree;

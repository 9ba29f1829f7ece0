/** The rules of the files, without the framework: the loader of the configuration checks them by the same code. */
package org.rmqtt.topic.rule;

/** Reads the rules of {@code rmqtt-acl.toml}. The loader of the configuration has a copy, to check them. */
package org.rmqtt.acl.rule;

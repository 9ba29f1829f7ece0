/**
 * The component, which puts the parts together. Imports run one way: {@code endpoints}, {@code watch}, {@code node}, {@code
 * figures}, {@code http}.
 */
package org.rmqtt.http.api;

/** The broker of one node: its parts put together, and the components that bind it to services and settings. */
package org.rmqtt.core.broker;

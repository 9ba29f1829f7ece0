/** What saves time at the start: bundles that are unpacked once, or not at all for a tool; those that clients need, and their classes, first. */
package org.rmqtt.launcher.startup;

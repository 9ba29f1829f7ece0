/** Installs the jars of the plug-in directory, and rolls back any bundle update that fails. */
package org.rmqtt.runtime.deploy;

/** Uploads, rolls back and removes the jars of the {@code --plugins-dir} directory on all nodes. */
package org.rmqtt.http.api.deploy;

/** Asks an HTTP service who may connect, publish and subscribe. */
package org.rmqtt.auth.http;

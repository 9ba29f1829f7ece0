/** Rules that say who may connect, publish and subscribe. */
package org.rmqtt.acl;

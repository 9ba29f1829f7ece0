/** The plug-in {@code rmqtt-oidc}: single sign-on for operators with OpenID Connect. */
package org.rmqtt.oidc;

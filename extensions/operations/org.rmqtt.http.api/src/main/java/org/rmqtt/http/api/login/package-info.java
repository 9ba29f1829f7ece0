/** Operators' accounts and logins, and the routes that sign them in. */
package org.rmqtt.http.api.login;

/** How a request becomes a reply: servlets, tokens, JSON, the audit and OpenAPI. It knows no single endpoint. */
package org.rmqtt.http.api.http;

/** Lets clients in that show a JSON Web Token. */
package org.rmqtt.auth.jwt;

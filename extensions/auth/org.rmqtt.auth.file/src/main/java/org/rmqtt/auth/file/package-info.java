/** Users and their passwords in a file. */
package org.rmqtt.auth.file;

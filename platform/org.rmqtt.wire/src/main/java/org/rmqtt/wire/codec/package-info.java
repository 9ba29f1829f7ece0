/** Messages, wills and filters as protobuf and back. */
package org.rmqtt.wire.codec;

/** What a node keeps over its restart, kind by kind, and how it comes back from the journal. */
package org.rmqtt.core.keep;

/** Who owns the content of the stores that clients share, and who gets no more of their last tenth. */
package org.rmqtt.core.limits.space;

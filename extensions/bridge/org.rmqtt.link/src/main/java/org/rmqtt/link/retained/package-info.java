/** Keeps the retained messages of a link's two sides equal: it stamps each write with its time, and repairs what a comparison finds. */
package org.rmqtt.link.retained;

/** How commands get into one order and are applied, alone or in a cluster, and who carries out the wills and expiries that follow. */
package org.rmqtt.core.log;

/** Random scenarios for a simulated cluster, the checks of their histories, and the command line. */
package org.rmqtt.simulator;

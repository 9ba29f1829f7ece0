/** Well-behaved clients with generated parameters, and the checks that no guard acts against them. */
package org.rmqtt.simulator.party;

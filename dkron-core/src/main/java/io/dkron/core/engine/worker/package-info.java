/**
 * Applications and their workers (protocol P34): which deployment rules, and which worker gets a run. Only deployments and
 * claims are stored; workers, polls and offers live in the leader's memory.
 */
package io.dkron.core.engine.worker;

/** The executors that post a message to a broker. Their clients are in {@code dkron-brokers}, and load with the first run. */
package io.dkron.agent.executor.broker;

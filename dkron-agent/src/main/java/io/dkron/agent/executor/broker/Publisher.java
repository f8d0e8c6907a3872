package io.dkron.agent.executor.broker;

/** The client of one kind of broker. Created once, by its constructor without arguments; used by many threads. */
public interface Publisher {
    /**
     * Sends the job's message, and blocks until the broker has acknowledged it. It is interrupted when the run ends.
     *
     * @return the output of the run
     * @throws Exception whatever the client throws; the messages of all causes become the run's error
     */
    String publish(BrokerJob job) throws Exception;
}

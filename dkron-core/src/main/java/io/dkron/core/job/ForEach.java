package io.dkron.core.job;

/**
 * The list for whose items a job runs.
 *
 * @param job the parent whose result has the list
 * @param key of that result; its value is a JSON array
 */
public record ForEach(JobName job, String key) {}

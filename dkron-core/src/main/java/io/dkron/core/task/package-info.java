/** Tasks: single future runs of a job, each with a key and a payload. Their records and requests; no decisions. */
package io.dkron.core.task;

/** What became of a job for an instant, and how to repair it. Derived from the kept records; nothing is stored or started. */
package io.dkron.core.verdict;

/** Limits that all callers share. Pure: those who hold the things count them. */
package io.dkron.core.limit;

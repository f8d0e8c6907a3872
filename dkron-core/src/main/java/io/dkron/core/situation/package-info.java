/** Explains what a job is doing, and what became of an instant, from the engine's records. It decides and stores nothing. */
package io.dkron.core.situation;

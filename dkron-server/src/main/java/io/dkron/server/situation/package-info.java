/** Explains what a job is doing, and what became of an instant. It reads the engine's records, and decides and stores nothing. */
package io.dkron.server.situation;

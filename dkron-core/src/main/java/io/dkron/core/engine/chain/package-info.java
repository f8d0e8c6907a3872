/** Chain runs: which followers start after a run, how parents join, and when all of it has ended. */
package io.dkron.core.engine.chain;

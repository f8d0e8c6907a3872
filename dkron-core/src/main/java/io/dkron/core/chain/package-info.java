/** Chain runs as they are stored: their steps, and the rule by which a job joins its parents. No clock and no writes. */
package io.dkron.core.chain;

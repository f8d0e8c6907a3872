/** Where runs go: the choice of nodes for first attempts, retries and substitutes, and what runs on each node. */
package io.dkron.core.engine.placement;

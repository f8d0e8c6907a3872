/** Collects the warnings of nodes, tokens and calendars, and decides who may see them. Nothing here is stored. */
package io.dkron.server.warning;

/**
 * The capabilities that all servers must have before they are used. Depends on no other package, so that a job field, a
 * stored kind or a command can name the feature that it needs.
 */
package io.dkron.core.feature;

/**
 * A client of the REST API; begin with {@link io.dkron.client.DkronClient}. It needs only the JDK. No method accepts or
 * returns {@code null} unless it says so.
 */
package io.dkron.client;

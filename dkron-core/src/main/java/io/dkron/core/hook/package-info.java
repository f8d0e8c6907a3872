/** Incoming webhooks: their signatures, their bodies and the log of deliveries. No clock: the caller says the time. */
package io.dkron.core.hook;

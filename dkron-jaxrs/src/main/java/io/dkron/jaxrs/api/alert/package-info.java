/** Alerts and notification channels. */
package io.dkron.jaxrs.api.alert;

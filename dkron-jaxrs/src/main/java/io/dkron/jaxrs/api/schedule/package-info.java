/** Calendars, and previews of when jobs run next. */
package io.dkron.jaxrs.api.schedule;

/** Commands for calendars, alerts and reports. */
package io.dkron.cli.days;

/** The calendars that a server knows, and how it reads them from iCalendar files. */
package io.dkron.server.calendar;

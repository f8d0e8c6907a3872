/** Jobs, their history and reports, and the records that jobs refer to, such as calendars. */
package io.dkron.server.service.job;

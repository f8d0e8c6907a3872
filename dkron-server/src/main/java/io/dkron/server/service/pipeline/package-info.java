/** Chain runs and backfills. */
package io.dkron.server.service.pipeline;

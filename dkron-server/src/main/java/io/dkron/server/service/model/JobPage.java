package io.dkron.server.service.model;

import java.util.List;

/**
 * Part of a list of jobs.
 *
 * @param total length of the whole list
 */
public record JobPage(int total, List<CatalogJob> jobs) {
    public JobPage {
        jobs = List.copyOf(jobs);
    }
}

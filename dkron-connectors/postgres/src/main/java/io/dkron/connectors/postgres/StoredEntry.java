package io.dkron.connectors.postgres;

import io.dkron.core.store.Entry;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.SQLRestriction;

/**
 * A row of the table, only for reading: writes go through {@link CommitCall}. Every query fails on a
 * standby, which shows an older state (protocol P15). A pooler or a host name may lead to one after a fail-over.
 */
@Entity
@Table(name = "dkron_entry")
@Immutable
@SQLRestriction(StoredEntry.ON_PRIMARY)
class StoredEntry {
    /** Evaluated once per statement. */
    static final String ON_PRIMARY = "(select sqrt(case when pg_is_in_recovery() then -1 else 1 end)) = 1";

    @Id
    @Column(name = "key")
    private String name = "";

    @Column(name = "version")
    private long number;

    @Column(name = "value")
    private byte[] content = {};

    /** For Hibernate, which fills the fields. */
    protected StoredEntry() {}

    Entry toEntry() {
        return new Entry(name, content, number);
    }
}

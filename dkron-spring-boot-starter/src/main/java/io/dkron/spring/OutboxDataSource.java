package io.dkron.spring;

import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;

/** Gives the outbox the connection of the thread's transaction. Loaded only if the outbox is enabled. */
final class OutboxDataSource {
    private OutboxDataSource() {}

    /** @param name of the bean; empty for the primary one */
    static DataSource of(BeanFactory beans, Optional<String> name) {
        DataSource bean = name.map(given -> beans.getBean(given, DataSource.class))
                .orElseGet(() -> beans.getBean(DataSource.class));
        return bean instanceof TransactionAwareDataSourceProxy ? bean : new TransactionAwareDataSourceProxy(bean);
    }
}

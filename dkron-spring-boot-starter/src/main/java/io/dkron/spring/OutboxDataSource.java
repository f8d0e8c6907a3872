package io.dkron.spring;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;

/** Gives the outbox the connection of the thread's transaction. Loaded only if the outbox is enabled. */
final class OutboxDataSource extends TransactionAwareDataSourceProxy {
    private OutboxDataSource(DataSource target) {
        super(target);
    }

    /** @param name of the bean; empty for the primary one */
    static DataSource of(BeanFactory beans, Optional<String> name) {
        DataSource bean = name.map(given -> beans.getBean(given, DataSource.class))
                .orElseGet(() -> beans.getBean(DataSource.class));
        // Transactions are bound to the target of such a proxy.
        return new OutboxDataSource(
                bean instanceof TransactionAwareDataSourceProxy proxy ? proxy.getTargetDataSource() : bean);
    }

    /** A row that is committed by itself would be sent even after a rollback. */
    @Override
    public Connection getConnection() throws SQLException {
        Connection connection = super.getConnection();
        if (SpringTransactions.isActive() && connection.getAutoCommit()) {
            connection.close();
            throw new SQLException("its data source is not part of the transaction; set dkron.outbox-data-source");
        }
        return connection;
    }
}

package io.dkron.spring;

import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import jakarta.transaction.UserTransaction;
import java.sql.SQLException;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.jta.JtaTransactionManager;

/** Asks about JTA, which enlists connections without Spring's knowledge. Loaded only if the application has its API. */
final class JtaProbe {
    private JtaProbe() {}

    static boolean hasManager(ListableBeanFactory beans) {
        return beans.getBeanNamesForType(JtaTransactionManager.class, true, false).length > 0;
    }

    /** False in the callbacks after its end, where Spring still reports a transaction. */
    static boolean hasOpenTransaction(ListableBeanFactory beans) throws SQLException {
        try {
            for (String name : beans.getBeanNamesForType(JtaTransactionManager.class, true, false)) {
                UserTransaction transaction =
                        beans.getBean(name, JtaTransactionManager.class).getUserTransaction();
                int status = transaction == null ? Status.STATUS_NO_TRANSACTION : transaction.getStatus();
                if (status == Status.STATUS_ACTIVE || status == Status.STATUS_MARKED_ROLLBACK) {
                    return true;
                }
            }
            return false;
        } catch (SystemException e) {
            throw new SQLException("the status of the JTA transaction is unknown", e);
        }
    }
}

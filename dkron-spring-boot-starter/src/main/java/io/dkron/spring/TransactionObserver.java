package io.dkron.spring;

import java.util.List;
import java.util.Objects;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Gives each transaction its {@link PendingActions} as it begins, so that they know for certain whether it has ended, and which
 * connection is its own.
 */
final class TransactionObserver implements TransactionExecutionListener, BeanPostProcessor {
    private static final ThreadLocal<List<Object>> BOUND_BEFORE = new ThreadLocal<>();

    private TransactionObserver() {}

    /** Creates no bean, since a transaction manager's entity listeners may need the tasks. */
    static void install(ConfigurableListableBeanFactory beans) {
        TransactionObserver observer = new TransactionObserver();
        beans.addBeanPostProcessor(observer);
        for (String name : beans.getBeanNamesForType(PlatformTransactionManager.class, false, false)) {
            if (beans.containsSingleton(name)) {
                observer.observe(beans.getSingleton(name));
            }
        }
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        observe(bean);
        return bean;
    }

    private void observe(Object bean) {
        if (bean instanceof PlatformTransactionManager && bean instanceof ConfigurableTransactionManager manager) {
            manager.addListener(this);
        }
    }

    @Override
    public void beforeBegin(TransactionExecution transaction) {
        BOUND_BEFORE.set(boundHolders());
    }

    @Override
    public void afterBegin(TransactionExecution transaction, Throwable failure) {
        List<Object> before = Objects.requireNonNullElseGet(BOUND_BEFORE.get(), TransactionObserver::boundHolders);
        BOUND_BEFORE.remove();
        if (failure == null
                && transaction.isNewTransaction()
                && TransactionSynchronizationManager.isSynchronizationActive()) {
            PendingActions.current()
                    .began(boundHolders().stream()
                            .filter(holder -> !before.contains(holder))
                            .toList());
        }
    }

    private static List<Object> boundHolders() {
        return List.copyOf(TransactionSynchronizationManager.getResourceMap().values());
    }
}

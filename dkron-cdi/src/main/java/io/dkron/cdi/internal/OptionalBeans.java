package io.dkron.cdi.internal;

import io.dkron.client.DkronClient;
import io.dkron.worker.DkronWorker;
import jakarta.enterprise.inject.Default;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.build.compatible.spi.BeanInfo;
import jakarta.enterprise.inject.build.compatible.spi.BuildCompatibleExtension;
import jakarta.enterprise.inject.build.compatible.spi.Discovery;
import jakarta.enterprise.inject.build.compatible.spi.Parameters;
import jakarta.enterprise.inject.build.compatible.spi.Registration;
import jakarta.enterprise.inject.build.compatible.spi.ScannedClasses;
import jakarta.enterprise.inject.build.compatible.spi.Synthesis;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticBeanCreator;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticComponents;
import jakarta.inject.Singleton;

/** Adds the beans that need Micrometer or JTA if the application has it, and a client unless it produces its own. */
public final class OptionalBeans implements BuildCompatibleExtension {
    private volatile boolean hasClient;

    @Discovery
    public void addObservation(ScannedClasses classes) {
        if (Environment.hasClass("io.micrometer.observation.ObservationRegistry")) {
            classes.add(RunObserver.class.getName());
        }
    }

    @Discovery
    public void addTransactions(ScannedClasses classes) {
        if (Environment.hasClass("jakarta.transaction.TransactionSynchronizationRegistry")) {
            classes.add(JtaTransactions.class.getName());
        }
    }

    @Registration(types = DkronClient.class)
    public void findClient(BeanInfo bean) {
        if (bean.qualifiers().stream().anyMatch(qualifier -> qualifier.name().equals(Default.class.getName()))) {
            hasClient = true;
        }
    }

    @Synthesis
    public void addClient(SyntheticComponents components) {
        if (!hasClient) {
            components
                    .addBean(DkronClient.class)
                    .type(DkronClient.class)
                    .scope(Singleton.class)
                    .createWith(ClientCreator.class);
        }
    }

    /** The client connects as the worker does. */
    public static final class ClientCreator implements SyntheticBeanCreator<DkronClient> {
        @Override
        public DkronClient create(Instance<Object> beans, Parameters parameters) {
            if (!Environment.isEnabled()) {
                return DkronClient.offline("dkron.enabled is false");
            }
            Instance<DkronWorker.Builder> custom = beans.select(DkronWorker.Builder.class);
            return custom.isUnsatisfied()
                    ? DkronWorker.clientFromSettings(Environment::setting)
                    : custom.get().localIfSet(Environment::setting).client();
        }
    }
}

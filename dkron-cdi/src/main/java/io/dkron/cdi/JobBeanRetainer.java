package io.dkron.cdi;

import io.dkron.cdi.internal.Environment;
import io.dkron.worker.DkronJob;
import io.dkron.worker.DkronTask;
import jakarta.enterprise.inject.build.compatible.spi.BuildCompatibleExtension;
import jakarta.enterprise.inject.build.compatible.spi.ClassConfig;
import jakarta.enterprise.inject.build.compatible.spi.Enhancement;
import jakarta.enterprise.inject.literal.NamedLiteral;
import jakarta.inject.Named;

/** Quarkus removes beans that nothing injects, unless they have a name. So this names those that have jobs. */
public final class JobBeanRetainer implements BuildCompatibleExtension {
    public JobBeanRetainer() {}

    @Enhancement(
            types = Object.class,
            withSubtypes = true,
            withAnnotations = {DkronJob.class, DkronTask.class})
    public void name(ClassConfig bean) {
        // Elsewhere the name is not needed, and would replace one that a stereotype gives for pages.
        if (Environment.isQuarkus() && !bean.info().hasAnnotation(Named.class)) {
            bean.addAnnotation(NamedLiteral.of("dkron_" + bean.info().name().replace('.', '_')));
        }
    }
}

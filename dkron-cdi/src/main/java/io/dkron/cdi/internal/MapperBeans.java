package io.dkron.cdi.internal;

import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.build.compatible.spi.BuildCompatibleExtension;
import jakarta.enterprise.inject.build.compatible.spi.Enhancement;
import jakarta.enterprise.inject.build.compatible.spi.MethodConfig;
import jakarta.enterprise.inject.literal.NamedLiteral;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.enterprise.lang.model.declarations.MethodInfo;
import jakarta.enterprise.lang.model.types.ClassType;
import jakarta.inject.Named;
import java.util.List;
import java.util.Optional;

/**
 * Finds the application's JSON mapper by the name of its class. It cannot be injected: the build of Quarkus sees Jackson even if
 * the application lacks it.
 */
public final class MapperBeans implements BuildCompatibleExtension {
    private static final List<String> TYPES = List.of(
            "tools.jackson.databind.json.JsonMapper",
            "com.fasterxml.jackson.databind.ObjectMapper",
            "jakarta.json.bind.Jsonb");

    /** Empty if none is a bean. */
    public static Optional<Object> find(BeanContainer container) {
        return TYPES.stream()
                .filter(Environment::hasClass)
                .map(name -> container.createInstance().select(load(name)))
                .filter(beans -> !beans.isUnsatisfied())
                .findFirst()
                .map(Instance::get);
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("the JSON library cannot be loaded: " + name, e);
        }
    }

    /** Quarkus removes a bean that nothing injects, unless it has a name. */
    @Enhancement(types = Object.class, withSubtypes = true, withAnnotations = Produces.class)
    public void retain(MethodConfig producer) {
        MethodInfo method = producer.info();
        if (Environment.isQuarkus()
                && method.hasAnnotation(Produces.class)
                && !method.hasAnnotation(Named.class)
                && method.returnType() instanceof ClassType type
                && TYPES.contains(type.declaration().name())) {
            String owner = method.declaringClass().name().replace('.', '_');
            producer.addAnnotation(NamedLiteral.of("dkron_" + owner + "_" + method.name()));
        }
    }
}

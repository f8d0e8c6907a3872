package io.dkron.worker.internal;

import io.dkron.worker.PayloadConverter;
import java.lang.reflect.Type;
import java.util.function.Supplier;

/** Finds the converter at its first use, so that an application without payloads needs no JSON library. Thread-safe. */
public final class LazyConverter implements PayloadConverter {
    private final Supplier<PayloadConverter> source;
    private volatile PayloadConverter found;

    public LazyConverter(Supplier<PayloadConverter> source) {
        this.source = source;
    }

    /**
     * The converter behind a lazy one, or else the argument. It takes no lock, since the source may wait for a container's.
     *
     * @throws IllegalStateException if there is none
     */
    public static PayloadConverter resolve(PayloadConverter converter) {
        if (!(converter instanceof LazyConverter lazy)) {
            return converter;
        }
        if (lazy.found == null) {
            lazy.found = lazy.source.get();
        }
        return lazy.found;
    }

    @Override
    public String toJson(Object payload) throws Exception {
        return resolve(this).toJson(payload);
    }

    @Override
    public String toJson(Object payload, Type type) throws Exception {
        return resolve(this).toJson(payload, type);
    }

    @Override
    public Object fromJson(String json, Type type) throws Exception {
        return resolve(this).fromJson(json, type);
    }
}

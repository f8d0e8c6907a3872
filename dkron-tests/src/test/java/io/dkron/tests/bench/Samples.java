package io.dkron.tests.bench;

import java.util.Collection;

/** Measured values. Immutable. */
final class Samples {
    private final double[] sorted;

    Samples(Collection<Double> values) {
        sorted = values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
    }

    /** @param share from 0 to 1 @return NaN without values */
    double quantile(double share) {
        return sorted.length == 0 ? Double.NaN : sorted[(int) (share * (sorted.length - 1))];
    }

    double median() {
        return quantile(0.5);
    }
}

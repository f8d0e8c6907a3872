package io.dkron.worker;

import java.lang.reflect.Type;

/** Reads the payload of a run as the type that its method declares. */
record PayloadReader(Type type, PayloadConverter converter) {
    /** Returns {@code null} if the task has no payload. An exception fails the attempt before the method is called. */
    Object read(JobRun run) {
        String key = run.taskKey()
                .orElseThrow(() -> new IllegalStateException(
                        "job " + run.job() + " needs a payload, so it runs only for tasks; add a task instead"));
        String problem = "the payload of task " + key + " cannot be converted to " + type.getTypeName() + ": ";
        if (run.payloadJson().equals("null")) {
            if (type instanceof Class<?> plain && plain.isPrimitive()) {
                throw new IllegalArgumentException(problem + "the task has none");
            }
            return null;
        }
        try {
            return converter.fromJson(run.payloadJson(), type);
        } catch (Exception e) {
            throw new IllegalArgumentException(problem + e.getMessage(), e);
        }
    }
}

package io.dkron.worker;

import java.lang.reflect.Type;

/** Reads the payload or the item of a run as the type that its method declares. */
record PayloadReader(Type type, PayloadConverter converter, boolean isItem) {
    /** Returns {@code null} if the task has no payload. An exception fails the attempt before the method is called. */
    Object read(JobRun run) {
        if (isItem) {
            String item = run.itemJson()
                    .orElseThrow(() -> new IllegalStateException(
                            "job " + run.job() + " needs an item, so it runs only after the parent that has the list"));
            return convert(item, "item " + run.itemIndex().orElseThrow(), "it is null");
        }
        String key = run.taskKey()
                .orElseThrow(() -> new IllegalStateException(
                        "job " + run.job() + " needs a payload, so it runs only for tasks; add a task instead"));
        return convert(run.payloadJson(), "the payload of task " + key, "the task has none");
    }

    private Object convert(String json, String subject, String ifNull) {
        String problem = subject + " cannot be converted to " + type.getTypeName() + ": ";
        if (json.equals("null")) {
            if (type instanceof Class<?> plain && plain.isPrimitive()) {
                throw new IllegalArgumentException(problem + ifNull);
            }
            return null;
        }
        try {
            return converter.fromJson(json, type);
        } catch (Exception e) {
            throw new IllegalArgumentException(problem + e.getMessage(), e);
        }
    }
}

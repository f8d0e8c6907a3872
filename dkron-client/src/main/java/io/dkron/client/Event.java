package io.dkron.client;

/** An event of the cluster. Immutable. */
public final class Event {
    private final String type;
    private final JsonMap data;

    Event(String type, JsonMap data) {
        this.type = type;
        this.data = data;
    }

    /** Such as {@code job} or {@code execution}. After {@code reset}, events were lost: read the lists again. */
    public String type() {
        return type;
    }

    public JsonMap data() {
        return data;
    }

    /** Without the data, which can hold commands and parameters. */
    @Override
    public String toString() {
        return "event " + type;
    }
}

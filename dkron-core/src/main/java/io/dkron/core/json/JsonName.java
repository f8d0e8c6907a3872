package io.dkron.core.json;

import com.fasterxml.jackson.core.io.SerializedString;

/** The name of a field that is read and written so often that it pays to encode it once. Safe for many threads. */
public final class JsonName {

    private final SerializedString encoded;

    public JsonName(String name) {
        encoded = new SerializedString(name);
    }

    SerializedString encoded() {
        return encoded;
    }
}

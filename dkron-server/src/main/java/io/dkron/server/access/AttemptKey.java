package io.dkron.server.access;

import io.dkron.core.text.Digests;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** The key under which failed attempts are counted. */
public final class AttemptKey {
    private AttemptKey() {}

    /** A digest, because the client chooses the name and so its length. */
    public static String of(String address, String name) {
        return HexFormat.of().formatHex(Digests.sha256((address + " " + name).getBytes(StandardCharsets.UTF_8)));
    }
}

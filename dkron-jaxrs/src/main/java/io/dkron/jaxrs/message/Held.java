package io.dkron.jaxrs.message;

import io.dkron.server.service.memory.ReadRoom;
import jakarta.servlet.ServletRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * Memory that a request holds until it is answered. The filter releases it in any case, since an answer may never be
 * written: that to {@code HEAD}, or to a client that has gone. Only for answers that the request's thread writes.
 * Stateless.
 */
public final class Held {
    private static final String KEY = Held.class.getName();

    private Held() {}

    /** Releases the part once the request is answered. */
    public static void untilAnswered(ServletRequest http, ReadRoom.Part part) {
        List<ReadRoom.Part> all = new ArrayList<>(of(http));
        all.add(part);
        http.setAttribute(KEY, all);
    }

    /** Releases all parts of an answered request. */
    public static void release(ServletRequest http) {
        of(http).forEach(ReadRoom.Part::close);
        http.removeAttribute(KEY);
    }

    private static List<ReadRoom.Part> of(ServletRequest http) {
        return http.getAttribute(KEY) instanceof List<?> held
                ? held.stream().map(ReadRoom.Part.class::cast).toList()
                : List.of();
    }
}

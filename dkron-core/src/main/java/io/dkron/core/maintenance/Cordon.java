package io.dkron.core.maintenance;

import io.dkron.core.json.Json;
import java.util.Map;
import java.util.Objects;

/**
 * Keeps new executions off a node (protocol P30).
 *
 * @param node the member's name, so that the cordon still holds if the node is reinstalled
 */
public record Cordon(String node, MaintenanceWindow window) {
    public Cordon {
        Objects.requireNonNull(node, "node");
        Objects.requireNonNull(window, "window");
    }

    /** Its fields in the store and in the API; the caller may add more. */
    public Map<String, Object> fields() {
        return window.after(Map.of("node", node));
    }

    public byte[] write() {
        return Json.write(fields());
    }

    /** Ignores unknown fields, and throws if the record is damaged. */
    public static Cordon read(byte[] stored) {
        Map<String, Object> fields = Json.readObject(stored);
        return new Cordon(Json.text(fields, "node"), MaintenanceWindow.of(fields));
    }
}

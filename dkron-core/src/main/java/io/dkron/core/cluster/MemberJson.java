package io.dkron.core.cluster;

import io.dkron.core.json.JsonOut;
import java.util.Map;

/** Members in the JSON of the API. Stateless. */
public final class MemberJson {
    private MemberJson() {}

    /**
     * Writes the member.
     *
     * @param listed whether to add {@code id} and {@code statusText}, which Dkron 4 has only in its list of members
     */
    public static void write(JsonOut json, Member member, boolean listed) {
        write(json, member, listed, Map.of());
    }

    /** The same with further fields at the end. */
    public static void write(JsonOut json, Member member, boolean listed, Map<String, Object> more) {
        json.startObject()
                .text("Name", member.name())
                .text("Addr", member.address())
                .number("Port", member.port())
                .name("Tags")
                .map(member.tags())
                .number("Status", member.status().code());
        // Constants of the gossip library in Dkron; clients expect them.
        json.number("ProtocolMin", 1)
                .number("ProtocolMax", 5)
                .number("ProtocolCur", 2)
                .number("DelegateMin", 2)
                .number("DelegateMax", 5)
                .number("DelegateCur", 4);
        if (listed) {
            json.text("id", member.id()).text("statusText", member.status().text());
        }
        more.forEach((name, value) -> json.name(name).value(value));
        json.endObject();
    }
}

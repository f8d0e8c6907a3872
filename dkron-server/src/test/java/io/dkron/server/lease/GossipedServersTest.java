package io.dkron.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GossipedServersTest {
    @ParameterizedTest
    @CsvSource({
        "ALIVE ALIVE FAILED, FAILED FAILED FAILED, true",
        "ALIVE FAILED FAILED, ALIVE ALIVE ALIVE, false",
        "ALIVE FAILED, ALIVE ALIVE FAILED, true",
        "ALIVE FAILED, ALIVE FAILED, false",
        "ALIVE FAILED LEFT, ALIVE LEFT LEFT, true"
    })
    void P3serversDecideWhichPartIsLargerAndAgentsBreakATie(String servers, String agents, boolean larger) {
        List<Member> members = new ArrayList<>();
        for (String status : servers.split(" ", -1)) {
            members.add(member("s" + members.size(), true, status));
        }
        for (String status : agents.split(" ", -1)) {
            members.add(member("a" + members.size(), false, status));
        }
        assertThat(GossipedServers.mostlyAlive(members)).isEqualTo(larger);
    }

    private static Member member(String name, boolean server, String status) {
        return new Member(
                name, name, "127.0.0.1", 8946, 6868, server, new TreeMap<>(), MemberStatus.valueOf(status), "journal");
    }
}

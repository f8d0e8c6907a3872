package io.dkron.agent.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.rpc.proto.MemberGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every call between nodes: who may make it, and who may get it. A new one has to be entered here. */
class CallRulesTest {
    private static final String SERVERS = "from servers to servers";
    private static final String ORDERS = "from servers to all";
    private static final String QUESTIONS = "from all to servers";

    private static final Map<String, String> RULES = Map.ofEntries(
            Map.entry("dkron.rpc.Member/Run", ORDERS),
            Map.entry("dkron.rpc.Member/Cancel", ORDERS),
            Map.entry("dkron.rpc.Member/DeleteWorkspace", ORDERS),
            Map.entry("dkron.rpc.Member/List", ORDERS),
            Map.entry("dkron.rpc.Member/Acknowledge", ORDERS),
            Map.entry("dkron.rpc.Member/Output", ORDERS),
            Map.entry("dkron.rpc.Member/KeptLogs", ORDERS),
            Map.entry("dkron.rpc.Member/Locate", ORDERS),
            Map.entry("dkron.rpc.Member/Leave", ORDERS),
            Map.entry("dkron.rpc.Server/Report", QUESTIONS),
            Map.entry("dkron.rpc.Clock/Now", QUESTIONS),
            Map.entry("dkron.rpc.Feed/Follow", SERVERS),
            Map.entry("dkron.rpc.Forward/Ask", SERVERS),
            Map.entry("dkron.rpc.Forward/Index", SERVERS),
            Map.entry("dkron.rpc.Operator/Raft", SERVERS),
            Map.entry("dkron.rpc.Operator/RemovePeer", SERVERS),
            Map.entry("dkron.rpc.Operator/Promote", SERVERS),
            Map.entry("dkron.rpc.Operator/AcceptRollback", SERVERS),
            Map.entry("dkron.rpc.Restore/Describe", SERVERS),
            Map.entry("dkron.rpc.Restore/Run", SERVERS),
            Map.entry("dkron.rpc.SecretKeys/Fetch", SERVERS),
            Map.entry("dkron.rpc.Group/About", SERVERS),
            Map.entry("dkron.rpc.Group/Found", SERVERS),
            Map.entry("dkron.rpc.Group/Admit", SERVERS),
            Map.entry("dkron.rpc.Group/RemoveServer", SERVERS),
            Map.entry("dkron.rpc.Group/PromoteServer", SERVERS),
            Map.entry("dkron.rpc.Group/Fetch", SERVERS));

    private static String rule(MethodDescriptor<?, ?> method) {
        String from = CallRules.mayCall(KeyKind.AGENT, method) ? "all" : "servers";
        String to = CallRules.mayAnswer(KeyKind.AGENT, method) ? "all" : "servers";
        return "from " + from + " to " + to;
    }

    /** The services that the build generates from all files with calls. */
    private static Collection<MethodDescriptor<?, ?>> methods() throws Exception {
        Path generated = Path.of(
                        MemberGrpc.class.getResource("MemberGrpc.class").toURI())
                .getParent();
        List<MethodDescriptor<?, ?>> methods = new ArrayList<>();
        try (Stream<Path> files = Files.list(generated)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                if (name.endsWith("Grpc.class")) {
                    Class<?> service = Class.forName(
                            MemberGrpc.class.getPackageName() + "." + name.substring(0, name.indexOf('.')));
                    methods.addAll(((ServiceDescriptor)
                                    service.getMethod("getServiceDescriptor").invoke(null))
                            .getMethods());
                }
            }
        }
        return methods;
    }

    @Test
    void everyCallHasItsRule() throws Exception {
        Map<String, String> found = new TreeMap<>();
        methods().forEach(method -> found.put(method.getFullMethodName(), rule(method)));
        assertThat(found).containsExactlyInAnyOrderEntriesOf(RULES);
        for (MethodDescriptor<?, ?> method : methods()) {
            assertThat(CallRules.mayCall(KeyKind.CLUSTER, method)).isTrue();
            assertThat(CallRules.mayAnswer(KeyKind.CLUSTER, method)).isTrue();
        }
    }
}

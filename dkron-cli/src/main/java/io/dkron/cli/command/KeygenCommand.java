package io.dkron.cli.command;

import io.dkron.agent.rpc.RpcSecurity;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Prints a key for {@code encrypt}, and nothing else: a new one, that of a cluster, or that of its agents. */
@Command(
        name = "keygen",
        description = {
            "Print a new encryption key: 16 random bytes in base64.",
            "With --show or --agent: print a key of an existing cluster. Its cluster key is read from --encrypt,"
                    + " DKRON_ENCRYPT, the configuration file or the data directory."
        })
final class KeygenCommand implements Callable<Integer> {
    private static final int BYTES = 16;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--agent",
            description = "print the agent key of a cluster, always the same for the same cluster key")
    private boolean agent;

    @Option(names = "--show", description = "print the cluster key, for nodes that join")
    private boolean show;

    @Mixin
    private ClusterKeyOption clusterKey;

    @Override
    public Integer call() throws IOException {
        if (agent || show) {
            String key = clusterKey.read(spec);
            spec.commandLine()
                    .getOut()
                    .println(agent ? RpcSecurity.agentKey(key).text() : key);
            return 0;
        }
        if (clusterKey.isGiven()) {
            throw new ParameterException(spec.commandLine(), "a new key follows from no other: add --agent or --show");
        }
        byte[] key = new byte[BYTES];
        new SecureRandom().nextBytes(key);
        spec.commandLine().getOut().println(Base64.getEncoder().encodeToString(key));
        return 0;
    }
}

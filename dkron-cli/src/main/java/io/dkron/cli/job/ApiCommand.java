package io.dkron.cli.job;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.print.StandardOutput;
import io.dkron.cli.print.When;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command that uses the API. It exits with 0 on success, 1 on failure, 2 if the command line is wrong. */
public abstract class ApiCommand implements Callable<Integer> {
    protected static final int OK = 0;
    protected static final int FAILED = 1;

    private final Surroundings surroundings;

    @Spec
    private CommandSpec spec;

    @ArgGroup(validate = false, heading = "%nConnection:%n")
    private ServerOption server = new ServerOption();

    protected ApiCommand(Surroundings surroundings) {
        this.surroundings = surroundings;
    }

    /**
     * Does the work. @return the exit code
     *
     * @throws io.dkron.cli.client.ApiException if a request fails; its message is printed
     */
    protected abstract int run(ApiClient api);

    @Override
    public final Integer call() {
        return run(new ApiClient(server.endpoint(spec, surroundings.environment()), surroundings.pause()));
    }

    protected Surroundings surroundings() {
        return surroundings;
    }

    protected When when() {
        return new When(surroundings.clock());
    }

    protected PrintWriter out() {
        return spec.commandLine().getOut();
    }

    protected PrintWriter err() {
        return spec.commandLine().getErr();
    }

    /** Prints the API's answer unchanged, and a line break. */
    protected void json(byte[] body) {
        bytes(body);
        out().println();
    }

    /** Prints bytes unchanged on standard output, or as UTF-8 text on another writer. */
    protected void bytes(byte[] bytes) {
        if (out() instanceof StandardOutput output) {
            output.bytes(bytes);
        } else {
            out().print(new String(bytes, StandardCharsets.UTF_8));
            out().flush();
        }
    }

    protected void failed(String message) {
        err().println("dkron: " + message);
    }

    protected ParameterException wrong(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    /** Asks the user on the terminal. Any answer but yes means no. */
    protected boolean agrees(String question) {
        err().print(question + " [y/N] ");
        err().flush();
        try {
            BufferedReader reader =
                    new BufferedReader(new InputStreamReader(surroundings.in(), StandardCharsets.UTF_8));
            String answer = reader.readLine();
            return answer != null && answer.strip().toLowerCase(Locale.ROOT).matches("y|yes");
        } catch (IOException e) {
            throw new IllegalStateException("cannot read standard input: " + e.getMessage(), e);
        }
    }
}

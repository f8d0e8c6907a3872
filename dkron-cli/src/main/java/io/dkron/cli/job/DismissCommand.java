package io.dkron.cli.job;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Takes undone work off the overview and {@code dkron status}. */
abstract class DismissCommand extends ApiCommand {
    private final String kind;

    @Parameters(paramLabel = "<job>")
    private String job;

    DismissCommand(Surroundings surroundings, String kind) {
        super(surroundings);
        this.kind = kind;
    }

    @Override
    protected int run(ApiClient api) {
        Map<String, Object> response =
                api.ask(Call.post(Call.job(job, "/dismissals/" + kind))).object();
        List<String> dismissed = Fields.strings(response, "dismissed");
        List<String> left = Fields.strings(response, "left");
        out().println(
                        dismissed.isEmpty()
                                ? "nothing was dismissed"
                                : "dismissed until something new fails: " + names(dismissed));
        if (!left.isEmpty()) {
            out().println("still listed, since you lack the role run for them: " + names(left));
        }
        return OK;
    }

    private static String names(List<String> jobs) {
        return Safe.text(String.join(", ", jobs));
    }

    /** {@code dkron chain dismiss}. */
    @Command(
            name = "dismiss",
            description =
                    "Stop listing the undone days of a job's pipeline until something new fails. No verdict changes.")
    static final class Days extends DismissCommand {
        Days(Surroundings surroundings) {
            super(surroundings, "days");
        }
    }

    /** {@code dkron task dismiss}. */
    @Command(
            name = "dismiss",
            description = "Stop listing a job's failed tasks until another one fails. They stay failed.")
    static final class Tasks extends DismissCommand {
        Tasks(Surroundings surroundings) {
            super(surroundings, "tasks");
        }
    }
}

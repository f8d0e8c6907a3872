package io.dkron.cli.cluster;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.TextTable;
import io.dkron.core.json.Json;
import io.dkron.core.maintenance.Suspension;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dkron suspend} and {@code dkron resume}. */
public final class SuspensionCommands {
    private static final String PATH = "/v1/suspensions";

    private SuspensionCommands() {}

    private static String jobsOf(Map<String, Object> suspension) {
        String scope = Fields.text(suspension, "jobs");
        return scope.equals(Suspension.ALL) ? "all jobs" : scope;
    }

    /** {@code dkron suspend}. */
    @Command(name = "suspend", description = "Keep jobs from starting by themselves, or list the suspensions.")
    public static final class Suspend extends ApiCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "<jobs>",
                description = "a job, a pattern such as 'billing-*', or metadata such as team=billing")
        private Optional<String> scope = Optional.empty();

        @Option(names = "--all", description = "suspend all jobs")
        private boolean all;

        @Option(names = "--list", description = "list the suspensions")
        private boolean list;

        @Mixin
        private MaintenanceOptions options;

        public Suspend(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            if (Stream.of(scope.isPresent(), all, list).filter(given -> given).count() != 1) {
                throw wrong("give one of <jobs>, --all and --list");
            }
            if (list) {
                list(api);
                return OK;
            }
            Map<String, Object> body = options.body(surroundings().clock().instant());
            body.put("jobs", scope.orElse(Suspension.ALL));
            Map<String, Object> created =
                    api.ask(Call.post(PATH, Json.write(body))).object();
            String count = Fields.number(created, "job_count");
            out().println(Safe.text("suspended " + jobsOf(created) + " (" + count
                    + (count.equals("1") ? " job" : " jobs") + ") until "
                    + MaintenanceOptions.end(created, when(), "resumed") + "; id " + Fields.text(created, "id")));
            if (count.equals("0") && !all) {
                err().println("warning: no job is in this scope now");
            }
            return OK;
        }

        private void list(ApiClient api) {
            List<List<String>> rows = new ArrayList<>(List.of(List.of("ID", "JOBS", "COUNT", "UNTIL", "BY", "REASON")));
            for (Map<String, Object> each : api.ask(Call.get(PATH)).objects()) {
                rows.add(Stream.of(
                                Fields.text(each, "id"),
                                Fields.text(each, "jobs"),
                                Fields.number(each, "job_count"),
                                MaintenanceOptions.end(each, when(), "resumed"),
                                Fields.flag(each, "automatic") ? "suspend_after" : Fields.text(each, "by"),
                                Fields.text(each, "reason"))
                        .map(Safe::text)
                        .toList());
            }
            TextTable.print(rows, out());
        }
    }

    /** {@code dkron resume}. */
    @Command(name = "resume", description = "End suspensions. Runs that were missed meanwhile are not replayed.")
    public static final class Resume extends ApiCommand {
        @Parameters(arity = "0..1", paramLabel = "<jobs|id>", description = "the scope as it was suspended, or an id")
        private Optional<String> which = Optional.empty();

        @Option(names = "--all", description = "end what suspend --all began; narrower suspensions stay")
        private boolean all;

        public Resume(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        protected int run(ApiClient api) {
            if (which.isPresent() == all) {
                throw wrong("give either <jobs|id> or --all");
            }
            String wanted = which.orElse(Suspension.ALL);
            List<Map<String, Object>> others = new ArrayList<>();
            boolean found = false;
            for (Map<String, Object> each : api.ask(Call.get(PATH)).objects()) {
                String id = Fields.text(each, "id");
                if (id.equals(wanted) || Fields.text(each, "jobs").equals(wanted)) {
                    api.ask(Call.delete(PATH + "/" + Call.encoded(id)));
                    out().println(Safe.text("resumed " + jobsOf(each)));
                    found = true;
                } else {
                    others.add(each);
                }
            }
            out().flush();
            if (!found) {
                failed("there is no suspension of " + (all ? "all jobs" : Safe.text(wanted)));
            }
            others.forEach(each -> err().println(Safe.text("still suspended: " + jobsOf(each) + " ("
                    + Fields.text(each, "reason") + "); id " + Fields.text(each, "id"))));
            return found ? OK : FAILED;
        }
    }
}

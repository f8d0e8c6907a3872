package io.dkron.cli.upgrade;

import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.Call;
import io.dkron.cli.client.Fields;
import io.dkron.cli.job.ApiCommand;
import io.dkron.cli.job.Surroundings;
import io.dkron.cli.print.Safe;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code dkron upgrade-check}. */
@Command(
        name = "upgrade-check",
        description = {
            "List what needs attention before a running cluster of 1.0.0 is upgraded.",
            "It changes nothing, needs an admin, and exits with 1 if it lists anything."
        })
public final class UpgradeCheckCommand extends ApiCommand {
    private static final int RECENT = 100;

    public UpgradeCheckCommand(Surroundings surroundings) {
        super(surroundings);
    }

    @Override
    protected int run(ApiClient api) {
        Map<String, Object> status = api.ask(Call.get("/v1")).object();
        String version = Fields.text(Fields.object(status, "agent"), "version");
        if (!version.equals(UpgradeFindings.CHECKED_VERSION)) {
            failed("this checks a server of " + UpgradeFindings.CHECKED_VERSION + ", but this one runs "
                    + Safe.text(version));
            return FAILED;
        }
        Map<String, Object> caller = api.ask(Call.get("/v1/account")).object();
        boolean hasLogin = Fields.flag(caller, "required");
        if (hasLogin && !Fields.strings(caller, "grants").contains("admin")) {
            failed("this needs the role admin, since others do not see all jobs, secrets and accounts");
            return FAILED;
        }

        UpgradeFindings findings = new UpgradeFindings();
        boolean hasKey = Fields.text(Fields.object(status, "serf"), "encrypted").equals("true");
        findings.checkMembers(list(api, "/v1/members"), hasKey, hasLogin);
        if (hasLogin) {
            checkAccess(api, findings);
        }
        checkJobs(api, findings);
        list(api, "/v1/apps").forEach(app -> findings.add(UpgradeAdvice.APPLICATION, Fields.text(app, "name"), true));
        print(findings);
        return findings.all().isEmpty() ? OK : FAILED;
    }

    private static void checkAccess(ApiClient api, UpgradeFindings findings) {
        list(api, "/v1/users").forEach(user -> findings.checkAccount(Fields.text(user, "name"), user));
        list(api, "/v1/tokens").forEach(token -> findings.checkAccount("token:" + Fields.text(token, "name"), token));
        for (Map<String, Object> secret : list(api, "/v1/secrets")) {
            findings.add(
                    UpgradeAdvice.OPEN_SECRET,
                    Fields.text(secret, "name"),
                    Fields.list(secret, "jobs").isEmpty());
        }
    }

    /** A job that is deleted meanwhile is left out. */
    private static void checkJobs(ApiClient api, UpgradeFindings findings) {
        List<Map<String, Object>> jobs = list(api, "/v1/jobs");
        findings.checkJobs(jobs);
        for (Map<String, Object> job : jobs) {
            String name = Fields.text(job, "name");
            api.find(Call.get(Call.job(
                            name, "/executions?output_size_limit=0&_sort=started_at&_order=DESC&_end=" + RECENT)))
                    .ifPresent(answer -> findings.checkExecutions(job, answer.objects()));
            if (job.get("tasks") != null) {
                api.find(Call.get(Call.job(name, "/tasks?state=success&limit=" + RECENT)))
                        .ifPresent(answer -> findings.checkTasks(name, answer.object()));
            }
        }
    }

    private static List<Map<String, Object>> list(ApiClient api, String path) {
        return api.ask(Call.get(path)).objects();
    }

    private void print(UpgradeFindings findings) {
        findings.all().forEach((advice, names) -> {
            out().println(advice.text());
            out().println("    " + advice.subjects() + ": " + Safe.text(String.join(", ", names)));
            out().println();
        });
        if (findings.all().isEmpty()) {
            out().println("Nothing in the cluster's data needs attention.");
        }
        out().println("To check the settings of a node, run this on it: dkron upgrade-check node FLAGS");
        out().println("Job files and scripts are not checked: see docs/5-operations/upgrading.md");
        out().println("The next apply will ask for all_nodes: true or false in each job without a count in its tags.");
    }
}

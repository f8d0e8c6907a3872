package io.dkron.cli.job;

import io.dkron.cli.apply.DifferenceRenderer;
import io.dkron.cli.client.Fields;
import io.dkron.cli.print.Safe;
import io.dkron.cli.print.Terminal;
import io.dkron.cli.print.When;
import io.dkron.core.history.Difference;
import io.dkron.core.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows a job's revisions: a line with who made each and when, then the fields that it changed. */
final class RevisionText {
    private final When when;
    private final DifferenceRenderer renderer;

    RevisionText(When when, Terminal terminal) {
        this.when = when;
        this.renderer = new DifferenceRenderer(terminal);
    }

    List<String> lines(List<Map<String, Object>> revisions) {
        List<String> lines = new ArrayList<>();
        for (Map<String, Object> revision : revisions) {
            lines.add(Fields.text(revision, "id") + "  " + made(revision));
            for (Map<String, Object> change : Fields.objects(Fields.list(revision, "changes"))) {
                lines.addAll(renderer.of(new Difference(
                        Fields.text(change, "field"),
                        change.getOrDefault("before", Json.NULL),
                        change.getOrDefault("after", Json.NULL))));
            }
        }
        return lines;
    }

    private String made(Map<String, Object> revision) {
        Optional<String> at = Fields.time(revision, "at").map(when::both);
        if (at.isEmpty()) {
            return "before changes were recorded";
        }
        String how = Stream.of("login", "address", "client")
                .map(field -> Fields.text(revision, field))
                .filter(text -> !text.isEmpty() && !text.equals("none"))
                .collect(Collectors.joining(", "));
        return at.get() + "  "
                + Safe.text(Fields.text(revision, "action") + " by " + Fields.text(revision, "caller")
                        + (how.isEmpty() ? "" : " (" + how + ")"));
    }
}

package io.dkron.jaxrs.access;

import io.dkron.core.access.Account;
import io.dkron.core.access.Grant;
import io.dkron.core.access.NodeLimit;
import io.dkron.core.access.Role;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.json.Json;
import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.problem.MalformedInputException;
import io.dkron.core.problem.Problems;
import io.dkron.core.problem.Validated;
import io.dkron.core.time.InputLimits;
import io.dkron.jaxrs.message.Bodies;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.server.access.AccessService;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Accounts in JSON. Stateless. */
final class AccessJson {
    static final int SHORTEST_PASSWORD = 10;

    private AccessJson() {}

    /** The fields of a body. */
    static JsonFields fields(InputStream body, Settings settings, Problems problems, String... known) {
        byte[] sent = Bodies.read(body, settings.bytes(Setting.HTTP_MAX_BODY));
        return new JsonFields(Json.object(Json.readSent(sent)), Set.copyOf(List.of(known)), "", problems);
    }

    /** @throws MalformedInputException naming each problem, and each unknown field, which may be a misspelt limit */
    static void malformed(JsonFields in, Problems problems) {
        in.unknown().forEach(name -> problems.add(name, "is not known"));
        malformed(problems);
    }

    /** @throws MalformedInputException naming each problem */
    static void malformed(Problems problems) {
        if (!problems.isEmpty()) {
            throw new MalformedInputException(problems.list());
        }
    }

    /** Writes an account, without what proves it. */
    static void write(JsonOut json, Account account) {
        json.startObject().text("name", account.name());
        grants(json, account.grants());
        json.time("created_at", account.created())
                .text("created_by", account.createdBy())
                .timeOrNull("expires_at", account.expires());
        if (account.kind() == Account.Kind.TOKEN) {
            json.timeOrNull("last_used_at", account.lastUsed());
        }
        json.endObject();
    }

    /** Writes {@code grants} and {@code nodes}. Grants from several groups can differ in their nodes; each then shows its own. */
    static void grants(JsonOut json, List<Grant> grants) {
        NodeLimit shared = NodeLimit.sharedBy(grants);
        json.name("grants").startArray();
        grants.forEach(grant -> json.text((shared.isNone() ? grant : grant.on(NodeLimit.NONE)).toString()));
        json.endArray().name("nodes").map(shared.tags());
    }

    /** The limit to nodes that was sent; empty where there is no such field. */
    static Optional<NodeLimit> nodes(JsonFields in, Problems problems) {
        if (!in.has("nodes")) {
            return Optional.empty();
        }
        // A null value is refused as empty: leaving the tag out would widen the limit.
        Validated<NodeLimit> limit = NodeLimit.of(in.texts("nodes", (key, value) -> value == Json.NULL ? "" : value));
        problems.addAll(limit.problems());
        return limit.match(Optional::of, faults -> Optional.empty());
    }

    /** The grants of an account, each with the account's limit to nodes. */
    static List<Grant> limited(List<Grant> grants, NodeLimit nodes, Problems problems) {
        problems.unless(
                nodes.isNone() || grants.stream().noneMatch(grant -> grant.role() == Role.ADMIN),
                "nodes",
                "must be empty for the role admin, which could lift the limit");
        problems.unless(
                nodes.isNone() || grants.stream().noneMatch(grant -> grant.role() == Role.WORK),
                "nodes",
                "must be empty for the role work, whose jobs run on no node; give the workers their own token");
        return grants.stream().map(grant -> grant.on(nodes)).toList();
    }

    /** Names stand in paths, headers and logs. */
    static boolean isName(String name) {
        return name.matches("[A-Za-z0-9][A-Za-z0-9._@+-]{0,99}");
    }

    static void checkName(String name, Problems problems) {
        problems.unless(
                isName(name),
                "name",
                "must be 1 to 100 letters, digits or . _ @ + -, beginning with a letter or digit");
    }

    /** The grants that were sent; empty where there is no such field. */
    static Optional<List<Grant>> grants(JsonFields in, Problems problems) {
        if (!in.has("grants")) {
            return Optional.empty();
        }
        List<Grant> grants = new ArrayList<>();
        for (Object each : in.list("grants")) {
            Optional<Grant> grant = Grant.parse(each.toString());
            grant.ifPresent(grants::add);
            problems.unless(
                    grant.stream().allMatch(found -> found.nodes().isNone()),
                    "grants",
                    "must not name nodes: the field nodes limits the whole account");
            problems.unless(
                    grant.isPresent(),
                    "grants",
                    "must be read, run, edit or admin, or for some jobs only edit:billing-* or edit:team=billing, or for an"
                            + " application work:billing, not \""
                            + each + "\"");
        }
        problems.unless(!grants.isEmpty() || !problems.isEmpty(), "grants", "must not be empty");
        return Optional.of(grants);
    }

    static void checkPassword(String password, Problems problems) {
        problems.unless(!AccessService.looksLikeToken(password), "password", "must not begin like a token");
        problems.unless(
                password.length() >= SHORTEST_PASSWORD && password.length() <= 1_000,
                "password",
                "must have " + SHORTEST_PASSWORD + " to 1000 characters");
    }

    /** @throws ApiProblem naming each problem */
    static void check(Problems problems) {
        if (!problems.isEmpty()) {
            throw ApiProblem.account(problems.list());
        }
    }

    /** How long a token lasts; empty for ever. */
    static Optional<Duration> lasts(JsonFields in, Problems problems) {
        return InputLimits.lifetime("expires_in", in.text("expires_in", ""), problems);
    }
}

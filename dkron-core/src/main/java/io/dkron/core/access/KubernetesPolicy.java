package io.dkron.core.access;

import io.dkron.core.cluster.Member;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.KubernetesConfig;
import io.dkron.core.problem.Problem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The namespaces and templates that a node allows, each for all jobs or for a scope. The node announces them in its tags,
 * since only the leader knows a job's metadata and who saves it.
 *
 * @param templates named {@code NAMESPACE/NAME}, where the name may contain {@code *}
 */
public record KubernetesPolicy(List<Rule> namespaces, List<Rule> templates) {
    public static final String NAMESPACES_TAG = "dkron_kubernetes_namespaces";
    public static final String TEMPLATES_TAG = "dkron_kubernetes_templates";

    /** An agent of 1.0.0 runs an order only if this is among its variables. */
    public static final String CHECKED = "DKRON_KUBERNETES_CHECKED";

    /** @param scope as in a {@link Grant}; empty for all jobs */
    public record Rule(String name, String scope) {
        static Rule parse(String entry) {
            int colon = entry.indexOf(':');
            return colon < 0
                    ? new Rule(entry, "")
                    : new Rule(
                            entry.substring(0, colon),
                            entry.substring(colon + 1).strip());
        }
    }

    public KubernetesPolicy {
        namespaces = List.copyOf(namespaces);
        templates = List.copyOf(templates);
    }

    /** From the entries of the settings, each {@code NAME} or {@code NAME:SCOPE}. */
    public static KubernetesPolicy of(List<String> namespaces, List<String> templates) {
        return new KubernetesPolicy(
                namespaces.stream().map(Rule::parse).toList(),
                templates.stream().map(Rule::parse).toList());
    }

    public static KubernetesPolicy of(Member member) {
        return of(entries(member, NAMESPACES_TAG), entries(member, TEMPLATES_TAG));
    }

    private static List<String> entries(Member member, String tag) {
        String text = member.tags().getOrDefault(tag, "");
        return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
    }

    public static boolean isNamespaceEntry(String entry) {
        return isEntry(entry, KubernetesConfig.NAMESPACE_PATTERN);
    }

    public static boolean isTemplateEntry(String entry) {
        return isEntry(entry, KubernetesConfig.NAMESPACE_PATTERN + "/[a-z0-9*.-]{1,253}");
    }

    private static boolean isEntry(String entry, String pattern) {
        String name = Rule.parse(entry).name();
        return name.matches(pattern)
                && !entry.contains(",")
                && Grant.parse(Role.EDIT.text() + entry.substring(name.length()))
                        .isPresent();
    }

    public List<String> namespaceNames() {
        return namespaces.stream().map(Rule::name).distinct().toList();
    }

    public boolean hasScopes() {
        return Stream.concat(namespaces.stream(), templates.stream())
                .anyMatch(rule -> !rule.scope().isEmpty());
    }

    /**
     * The namespace of a job with this configuration. One with a scope is never the default: a job could otherwise get into it
     * by being saved while the node is not a member.
     */
    public Optional<String> namespaceOf(Map<String, String> config) {
        return value(config, KubernetesConfig.NAMESPACE)
                .or(() -> namespaces.stream()
                        .filter(rule -> rule.scope().isEmpty())
                        .map(Rule::name)
                        .findFirst());
    }

    /** Whether the job names a namespace or a template, and so may be subject to a scope. */
    public static boolean namesAny(Map<String, String> config) {
        return value(config, KubernetesConfig.NAMESPACE)
                .or(() -> value(config, KubernetesConfig.TEMPLATE))
                .isPresent();
    }

    private static Optional<String> value(Map<String, String> config, String key) {
        return Optional.of(config.getOrDefault(key, "").strip()).filter(text -> !text.isEmpty());
    }

    /** What the job uses but may not: its key, and words such as "the namespace batch". */
    public Optional<Problem> denied(JobDefinition job) {
        return denied(job.executorConfig(), scope -> Grant.covers(scope, job));
    }

    /** As {@link #denied(JobDefinition)}, where a rule with a scope counts if the scope passes this test. */
    public Optional<Problem> denied(Map<String, String> config, Predicate<String> inScope) {
        Optional<String> namespace = namespaceOf(config);
        if (namespace.filter(name -> allows(namespaces, name, inScope)).isEmpty()) {
            return Optional.of(new Problem(
                    KubernetesConfig.NAMESPACE,
                    namespace.map(name -> "the namespace " + shown(name)).orElse("a default namespace")));
        }
        return value(config, KubernetesConfig.TEMPLATE)
                .map(name -> namespace.get() + "/" + name)
                .filter(name -> !allows(templates, name, inScope))
                .map(name -> new Problem(KubernetesConfig.TEMPLATE, "the template " + shown(name)));
    }

    private static String shown(String name) {
        return name.matches("\\P{Cntrl}{1,320}") ? name : "with an invalid name";
    }

    private static boolean allows(List<Rule> rules, String name, Predicate<String> inScope) {
        return rules.stream()
                .anyMatch(rule ->
                        Glob.matches(rule.name(), name) && (rule.scope().isEmpty() || inScope.test(rule.scope())));
    }
}

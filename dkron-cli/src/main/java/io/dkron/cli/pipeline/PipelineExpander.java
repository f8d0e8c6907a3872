package io.dkron.cli.pipeline;

import io.dkron.cli.file.Fault;
import io.dkron.cli.file.JobFileException;
import io.dkron.cli.file.JobFiles;
import io.dkron.cli.file.JobSource;
import io.dkron.cli.file.PipelineSource;
import io.dkron.cli.file.Place;
import io.dkron.cli.file.SourceValue;
import io.dkron.cli.pipeline.VariableScope.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Expands the pipelines in files to ordinary jobs, and checks these as far as that needs no server. For one use. */
public final class PipelineExpander {
    private final Map<String, Value> inputs = new LinkedHashMap<>();
    private final ExpansionLimits limits = new ExpansionLimits();
    private final Map<String, Place> pipelines = new HashMap<>();
    private final Map<String, SourceValue> tops = new LinkedHashMap<>();
    private final Map<String, StepGraph> graphs = new HashMap<>();
    private final List<Fault> faults = new ArrayList<>();

    /** @param inputs the values of {@code --var} and {@code --var-file} */
    public PipelineExpander(Map<String, String> inputs) {
        inputs.forEach((name, text) -> this.inputs.put(name, Value.input(name, text)));
    }

    /**
     * The jobs of the files, followed by the head and the steps of each pipeline.
     *
     * @throws JobFileException with the first error in the structure of each pipeline, or all errors in its fields
     * @throws IllegalArgumentException if no pipeline declares one of the inputs
     */
    public List<JobSource> expand(JobFiles.Contents files) {
        checkInputs(files.pipelines());
        List<JobSource> jobs = new ArrayList<>(files.jobs());
        files.pipelines().forEach(pipeline -> collectFaults(() -> read(pipeline)));
        // A pipeline can follow one in a later file.
        tops.forEach((name, top) -> collectFaults(() -> jobs.addAll(jobs(name, top, graphs.get(name)))));
        JobFiles.duplicateJobs(jobs, faults);
        if (!faults.isEmpty()) {
            throw new JobFileException(faults);
        }
        return jobs;
    }

    private void collectFaults(Runnable work) {
        try {
            work.run();
        } catch (JobFileException e) {
            faults.addAll(e.faults());
        }
    }

    /** A mistyped name would apply the file's own value without notice. */
    private void checkInputs(List<PipelineSource> sources) {
        Set<String> declared = sources.stream()
                .flatMap(source -> source.document().section("vars").map().keySet().stream())
                .collect(Collectors.toSet());
        for (String name : inputs.keySet()) {
            if (!declared.contains(name)) {
                throw new IllegalArgumentException("no pipeline in these files has the variable " + name
                        + " in its vars" + SourceValue.suggestion(name, declared));
            }
        }
    }

    private void read(PipelineSource source) {
        SourceValue document = source.document();
        PipelineKeys.check(document, PipelineKeys.PIPELINE, "a pipeline");
        SourceValue vars = document.section("vars");
        Map<String, Value> given = new HashMap<>(inputs);
        given.keySet().retainAll(vars.map().keySet());
        VariableScope declared = VariableScope.of(vars, given, "give it one here, or with --var", limits);
        String name = StepExpander.name(document, declared);
        Place other = pipelines.putIfAbsent(name, document.place());
        if (other != null) {
            throw document.require("name").error("is the same as in " + other);
        }
        VariableScope variables = declared.named(name);
        SourceValue top = variables.fill(document.filter(key -> !PipelineKeys.STEPS_FILE.contains(key)));
        // Every step gets the zone, since its own times of day, as in done_by, are meant in it too.
        StepGraph graph = new StepExpander(new StepsFileReader(source.tree()), limits)
                .expand(
                        new StepExpander.Context(document, name, variables, top.filter("timezone"::equals)),
                        top.map().containsKey("on_failure")
                                ? Optional.of(top.require("on_failure"))
                                : Optional.empty());
        tops.put(name, top);
        graphs.put(name, graph);
    }

    private List<JobSource> jobs(String name, SourceValue top, StepGraph graph) {
        StepConverter converter = new StepConverter(name, top, graph);
        List<JobSource> jobs = new ArrayList<>();
        jobs.add(JobSource.ofStep(name, new HeadConverter(name, top, graphs).convert()));
        for (PipelineStep step : graph.steps()) {
            limits.addCopy(top.section("params"));
            step.needs().forEach(limits::addCopy);
            jobs.add(JobSource.ofStep(name, converter.convert(step)));
        }
        OfflineChecker.check(jobs);
        return jobs;
    }
}

package io.dkron.core.engine;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Says which work of a tree of jobs is done. It knows only the accepted requests, and what processes received and returned, in
 * their order. It reads no record and no schedule, and uses no class of the product. States are those of the API.
 */
final class OutcomeModel {
    /**
     * @param work the date, hour or file that it was told to work on
     * @param started its place in the order of all events, which also names its result
     * @param input the {@code started} of the process whose result it got
     */
    record Process(String job, String work, int started, boolean success, Optional<Integer> input) {
        @Override
        public String toString() {
            return started + " " + job + (success ? "" : " failed")
                    + input.map(from -> " from " + from).orElse("");
        }
    }

    /** @param since when the job was created, and {@code moved} when it got this parent */
    private record Edge(String parent, int since, int moved) {}

    /** @param parent the job's at that time */
    private record Mark(int at, Optional<String> parent) {}

    private final Map<String, Edge> edges = new HashMap<>(); // by the follower
    private final List<Process> processes = new ArrayList<>();
    private final Map<Process, Integer> ends = new HashMap<>();
    private final Map<Process, Mark> marks = new HashMap<>();
    private int events;
    private int lastRestore;
    private int lastLoss;

    /** The place of an event that happens now. */
    int nextEvent() {
        return ++events;
    }

    void follows(String job, String parent) {
        int now = nextEvent();
        edges.merge(job, new Edge(parent, now, now), (old, moved) -> new Edge(parent, old.since(), now));
    }

    void ended(Process process) {
        processes.add(process);
        ends.put(process, nextEvent());
    }

    void marked(String job, String work) {
        marks.put(last(job, work).orElseThrow(), new Mark(nextEvent(), parentOf(job)));
    }

    void restored() {
        lastRestore = nextEvent();
    }

    /** An older leader has led, and kept too few of its runs to tell what else it did. */
    void lostRecords() {
        lastLoss = nextEvent();
    }

    boolean mayBeUnknown() {
        return lastRestore > 0 || lastLoss > 0;
    }

    Optional<String> parentOf(String job) {
        return Optional.ofNullable(edges.get(job)).map(Edge::parent);
    }

    List<Process> processes() {
        return List.copyOf(processes);
    }

    List<Process> processesOf(String work) {
        return processes.stream().filter(process -> process.work().equals(work)).toList();
    }

    Set<String> works() {
        return processes.stream().map(Process::work).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The one that started last, whichever ended last. */
    Optional<Process> last(String job, String work) {
        return processesOf(work).stream()
                .filter(process -> process.job().equals(job))
                .reduce((one, other) -> one.started() > other.started() ? one : other);
    }

    Optional<Process> writerOf(Process reader) {
        return processes.stream()
                .filter(process -> reader.input().equals(Optional.of(process.started())))
                .findFirst();
    }

    /** What a reader may say once nothing runs. Only a restore, or the lost records of an older leader, excuse {@code unknown}. */
    Set<String> states(String job, String work) {
        String state = state(job, work);
        Set<String> states = new TreeSet<>(Set.of(state));
        if (state.equals("not_reached") && wasAddedMeanwhile(job, work)) {
            states.add("missed");
        }
        int doubtfulBefore = state.equals("success") ? lastLoss : Math.max(lastLoss, lastRestore);
        if (processesOf(work).stream().anyMatch(process -> ends.get(process) < doubtfulBefore)) {
            states.add("unknown");
        }
        return states;
    }

    boolean isDone(String job, String work) {
        return Set.of("success", "not_needed").contains(state(job, work));
    }

    private String state(String job, String work) {
        Optional<Process> last = last(job, work);
        if (last.isEmpty()) {
            return withoutProcess(job, work);
        } else if (!last.get().success() && !marks.containsKey(last.get())) {
            return "failed";
        }
        return isStale(last.get()) ? "stale" : "success";
    }

    /** Work that had ended before a job was created, or had reached a job below it, does not need that job. */
    private String withoutProcess(String job, String work) {
        Edge edge = edges.get(job);
        if (edge == null) {
            return "missed";
        }
        String nearest = edge.parent();
        while (state(nearest, work).equals("not_needed")) {
            nearest = edges.get(nearest).parent();
        }
        String above = nearest;
        boolean wasPassed = processesOf(work).stream()
                .anyMatch(process -> process.started() < edge.since() && isAbove(job, process.job()));
        boolean wasOver = processesOf(work).stream()
                        .filter(process ->
                                process.job().equals(above) || (!wasPassed && process.started() < edge.since()))
                        .allMatch(process -> ends.get(process) < edge.since())
                && last(above, work)
                        .map(marks::get)
                        .filter(mark -> mark.at() > edge.since())
                        .isEmpty();
        return wasOver && state(above, work).equals("success") ? "not_needed" : "not_reached";
    }

    private boolean wasAddedMeanwhile(String job, String work) {
        return edges.containsKey(job)
                && processesOf(work).stream()
                        .anyMatch(process -> process.started() < edges.get(job).moved());
    }

    Optional<String> usedJob(Process process) {
        return marks.containsKey(process)
                ? marks.get(process).parent()
                : writerOf(process).map(Process::job);
    }

    /** By the job whose result it got, which an edit may have replaced as its parent since. A mark takes the present results. */
    private boolean isStale(Process process) {
        Optional<Mark> mark = Optional.ofNullable(marks.get(process));

        int used = mark.map(Mark::at).or(process::input).orElse(0);
        return usedJob(process)
                .filter(job -> state(job, process.work()).equals("stale")
                        || last(job, process.work())
                                .filter(newest -> newest.started() > used)
                                .isPresent())
                .isPresent();
    }

    /** Whether starting that work from the first job would repeat a success that no undone job needs or starts. */
    boolean hasOtherSuccess(Collection<String> jobs, String work) {
        List<String> undone = jobs.stream().filter(job -> !isDone(job, work)).toList();
        return jobs.stream()
                .filter(job -> state(job, work).equals("success"))
                .anyMatch(job -> undone.stream().noneMatch(other -> isAbove(job, other) || isAbove(other, job)));
    }

    boolean isAbove(String job, String other) {
        return parentOf(other)
                .filter(parent -> parent.equals(job) || isAbove(job, parent))
                .isPresent();
    }
}

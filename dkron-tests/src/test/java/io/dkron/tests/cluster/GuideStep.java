package io.dkron.tests.cluster;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A block of a guide, with the comment above it that says how to run it. {@code docs/development/building.md} lists the kinds.
 *
 * @param line where the comment is, from 1
 */
record GuideStep(int line, String kind, List<String> words, String text) {
    private static final Pattern BLOCK = Pattern.compile("(?m)^(?:<!-- (.*) -->\\n)?```(\\w*)\\n((?s:.*?))^```$");
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|(\\S+)");
    private static final String RUN = "run: ";

    /** The steps of a page, in order. A block of shell or YAML must be one, or say why it is not. */
    static List<GuideStep> of(String page) {
        List<GuideStep> steps = BLOCK.matcher(page)
                .results()
                .filter(block -> isStep(page, block))
                .map(block -> parse(page, block))
                .toList();
        if (steps.size() != page.split("<!-- " + RUN, -1).length - 1) {
            throw new AssertionError("a comment \"run:\" is not directly above a block");
        }
        return steps;
    }

    private static boolean isStep(String page, MatchResult block) {
        String comment = block.group(1) == null ? "" : block.group(1);
        boolean runnable = List.of("sh", "yaml").contains(block.group(2));
        if (runnable && !comment.startsWith(RUN) && !comment.startsWith("not run: ")) {
            throw new AssertionError("line " + line(page, block) + ": no comment says how to run this block");
        }
        return comment.startsWith(RUN);
    }

    private static GuideStep parse(String page, MatchResult block) {
        List<String> words = WORD.matcher(block.group(1).substring(RUN.length()))
                .results()
                .map(word -> word.group(1) == null ? word.group(2) : word.group(1))
                .toList();
        return new GuideStep(line(page, block), words.get(0), words.subList(1, words.size()), block.group(3));
    }

    private static int line(String page, MatchResult block) {
        return (int) page.substring(0, block.start()).lines().count() + 1;
    }
}

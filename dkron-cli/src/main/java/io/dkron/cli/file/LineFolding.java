package io.dkron.cli.file;

import java.util.BitSet;
import java.util.Iterator;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/** Finds the scalars of a YAML text whose lines the parser has joined. Not thread-safe. */
final class LineFolding {
    private final Iterator<String> unread;
    private final BitSet linesWithText = new BitSet();
    private final BitSet linesWithShebang = new BitSet();
    private int linesRead;

    LineFolding(String text) {
        unread = text.lines().iterator();
    }

    boolean joinsLines(ScalarNode node) {
        Mark start = node.getStartMark().orElseThrow();
        Mark end = node.getEndMark().orElseThrow();
        if (node.getScalarStyle() != ScalarStyle.FOLDED) {
            return node.getScalarStyle() != ScalarStyle.LITERAL && start.getLine() != end.getLine();
        }
        // The marks of a folded block include its header and the blank lines after it.
        int after = end.getColumn() == 0 ? end.getLine() : end.getLine() + 1;
        readUpTo(after);
        return linesWithText.get(start.getLine() + 1, after).cardinality() > 1;
    }

    /** Whether a {@code #!} line stands between a key and its value, where it is a comment. */
    boolean dropsShebang(ScalarNode key, ScalarNode value) {
        int from = key.getStartMark().orElseThrow().getLine();
        int to = value.getStartMark().orElseThrow().getLine();
        if (from >= to) {
            return false;
        }
        readUpTo(to);
        return !linesWithShebang.get(from, to).isEmpty();
    }

    private void readUpTo(int line) {
        for (; linesRead < line && unread.hasNext(); linesRead++) {
            String text = unread.next();
            linesWithText.set(linesRead, !text.isBlank());
            linesWithShebang.set(linesRead, text.contains("#!"));
        }
    }
}

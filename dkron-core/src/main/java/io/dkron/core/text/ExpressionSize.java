package io.dkron.core.text;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Estimates the size of a compiled RE2 expression. RE2/J writes out every counted repetition and has no limit of its
 * own, so {@code ((a{1000}){1000}){1000}} would fill the heap. Stateless.
 */
final class ExpressionSize {
    private static final Pattern REPETITION = Pattern.compile("\\{(\\d{1,4})(?:,(\\d{0,4}))?\\}");
    private static final Pattern NAMED_CLASS = Pattern.compile("\\[:\\^?[a-z]{1,8}:\\]");

    /** Matches nothing, so a repetition behind it applies to the item before. */
    private static final Pattern EMPTY = Pattern.compile("\\(\\?[imsU-]*+\\)|\\\\Q\\\\E|[*+?]");

    private ExpressionSize() {}

    /** Whether it has more than {@code max} items once its repetitions are written out. Its syntax is not checked. */
    static boolean exceeds(String expression, int max) {
        Matcher repetition = REPETITION.matcher(expression);
        Matcher empty = EMPTY.matcher(expression);
        Deque<Long> groupStarts = new ArrayDeque<>();
        long size = 0;
        long lastItem = 0;
        int at = 0;
        while (at < expression.length() && size <= max) {
            if (repetition.region(at, expression.length()).lookingAt()) {
                long times = Math.max(1, Math.max(number(repetition.group(1)), number(repetition.group(2))));
                size += lastItem * (times - 1);
                lastItem *= times;
                at = repetition.end();
            } else if (empty.region(at, expression.length()).lookingAt()) {
                at = empty.end();
            } else {
                char first = expression.charAt(at);
                int end = itemEnd(expression, at);
                if (first == '(') {
                    groupStarts.push(size);
                }
                size += expression.startsWith("\\Q", at) ? end - at : 1;
                lastItem = first == ')' && !groupStarts.isEmpty() ? size - groupStarts.pop() : 1;
                at = end;
            }
        }
        return size > max;
    }

    private static int number(String digits) {
        return digits == null || digits.isEmpty() ? 0 : Integer.parseInt(digits);
    }

    /** Parentheses within a quotation, an escape or a class are no groups. */
    private static int itemEnd(String expression, int at) {
        if (expression.startsWith("\\Q", at)) {
            return after("\\E", expression, at + 2);
        }
        if (expression.startsWith("\\x{", at)) {
            return after("}", expression, at);
        }
        return expression.charAt(at) == '[' ? classEnd(expression, at) : at + (expression.charAt(at) == '\\' ? 2 : 1);
    }

    private static int after(String end, String expression, int from) {
        int found = expression.indexOf(end, from);
        return found < 0 ? expression.length() : found + end.length();
    }

    private static int classEnd(String expression, int start) {
        Matcher named = NAMED_CLASS.matcher(expression);
        int first = start + (expression.startsWith("[^", start) ? 2 : 1);
        int at = first;
        while (at < expression.length() && (at == first || expression.charAt(at) != ']')) {
            at = named.region(at, expression.length()).lookingAt()
                    ? named.end()
                    : at + (expression.charAt(at) == '\\' ? 2 : 1);
        }
        return at + 1;
    }
}

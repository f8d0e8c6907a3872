package io.dkron.core.text;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Optional;
import java.util.function.Consumer;

/** Compiles users' regular expressions. RE2 matches in linear time, whatever the expression. Stateless. */
public final class Re2 {
    private Re2() {}

    /**
     * @param maxItems of the expression with its repetitions written out
     * @return empty after one call of {@code complain} with the reason, which follows the name of the expression
     */
    public static Optional<Pattern> compile(String expression, int maxItems, Consumer<String> complain) {
        if (ExpressionSize.exceeds(expression, maxItems)) {
            complain.accept("is too large: with its repetitions written out it exceeds " + maxItems + " items");
            return Optional.empty();
        }
        try {
            return Optional.of(Pattern.compile(expression));
        } catch (PatternSyntaxException e) {
            complain.accept("is not an RE2 expression: " + e.getMessage());
        } catch (StackOverflowError e) { // its parser calls itself for each parenthesis
            complain.accept("is not an RE2 expression: it is nested too deeply");
        }
        return Optional.empty();
    }
}

package io.dkron.core.job;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds the words of a command that a shell would run, also behind programs such as {@code sudo} and {@code env}. In doubt a
 * word counts as code. Stateless.
 */
final class ShellArguments {
    private static final Pattern SHELL = Pattern.compile("(.*/)?((a|ba|rba|da|hu|k|mk|pdk|po|ya|z|c|tc|fi)?sh|ksh93)");
    /** They pass the word after {@code -c} to a shell, and take options after their operands too. */
    private static final Pattern SHELL_CALLER = Pattern.compile("(.*/)?(su|runuser|sg|flock|script)");

    private static final Pattern COMMAND_OPTION =
            Pattern.compile("[-+][A-Za-z]*c.*|--(session-|init-)?command.*", Pattern.DOTALL);
    private static final Pattern OPTION_WITH_VALUE = Pattern.compile("[-+][A-Za-z]*[oO]|--rcfile|--init-file");

    private ShellArguments() {}

    /** A shell's options and the name of its script, and all that follows its {@code -c}. */
    static List<String> code(List<String> words) {
        List<String> code = new ArrayList<>();
        boolean afterCaller = false;
        boolean inOptions = false;
        boolean isOptionValue = false;
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            if ((inOptions || afterCaller) && COMMAND_OPTION.matcher(word).matches()) {
                code.addAll(words.subList(i, words.size()));
                break;
            }
            if (inOptions) {
                code.add(word);
                inOptions = isOptionValue || word.startsWith("-") || word.startsWith("+");
                isOptionValue = OPTION_WITH_VALUE.matcher(word).matches();
            }
            inOptions |= SHELL.matcher(word).matches();
            afterCaller |= SHELL_CALLER.matcher(word).matches();
        }
        return code;
    }
}

package io.dkron.agent.platform;

import java.nio.charset.Charset;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A script for cmd.exe, which reads it in the console's current code page. Variables are Unicode, so text beyond ASCII is moved
 * into them, and stays right after {@code chcp} too.
 *
 * @param variables must be in the script's environment
 */
record BatchFile(byte[] content, Map<String, String> variables) {
    /**
     * Runs after the script, since cmd.exe can exit with 0 after a failure inside a block or before {@code exit /b}. A variable of that name
     * can hide {@code %errorlevel%}, but not from {@code if}.
     */
    static final String EXIT_SCRIPT = """
    @if errorlevel 0 if not errorlevel 1 exit 0\r
    @if "%errorlevel%"=="0" exit 1\r
    @exit %errorlevel%\r
    """;

    /** Labels and references to variables are matched first, since nothing is expanded inside them. */
    private static final Pattern TEXT =
            Pattern.compile("(?md)^[ \\t]*+:(?!:).*|%[%~*\\d]|%[^%\\r\\n]*+%|([^\\x00-\\x7f]++)");

    static BatchFile of(String script, Charset console) throws CannotRunException {
        Map<String, String> variables = new HashMap<>();
        String text = TEXT.matcher(String.join("\r\n", script.lines().toList())).replaceAll(found -> {
            if (found.group(1) == null) {
                return "$0";
            }
            String name = "_dk_text" + variables.size();
            variables.put(name, found.group(1));
            return "%" + name + "%";
        });
        if (!console.newEncoder().canEncode(text)) {
            throw new CannotRunException(
                    "shell: a label or a text between % signs has characters that the code page " + console + " lacks");
        }

        return new BatchFile(("@echo off\r\nsetlocal\r\n" + text + "\r\n").getBytes(console), variables);
    }

    @Override
    public String toString() {
        return "BatchFile";
    }
}

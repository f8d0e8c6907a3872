package io.dkron.core.store;

/** Numbers as parts of keys. {@link String#format} would take longer than the rest of a key's encoding. */
public final class KeyNumbers {
    private KeyNumbers() {}

    /** The number with zeros before it, so that keys sort by it. */
    public static String padded(long number, int width) {
        String text = Long.toString(number);
        String zeros = "0".repeat(Math.max(0, width - text.length()));
        return number < 0 ? "-" + zeros + text.substring(1) : zeros + text;
    }
}

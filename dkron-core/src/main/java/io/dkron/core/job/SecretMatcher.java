package io.dkron.core.job;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * Finds secrets in UTF-8 text, with any of their bytes percent-encoded: encoders differ in which characters they leave
 * alone, in the case of the digits, and in writing a space as {@code +}. Likewise with any of their characters escaped
 * as in JSON. Immutable.
 */
public final class SecretMatcher {
    /** The text ends inside what may be a secret. */
    static final int UNDECIDED = -1;

    private static final byte[] MASK = SecretValues.MASK.getBytes(StandardCharsets.US_ASCII);

    private static final int ESCAPE_LENGTH = 3;

    private final List<byte[]> secrets;
    private final boolean[] begins = new boolean[256]; // whether a secret can begin with this byte

    /** @param forms longest first */
    public SecretMatcher(List<String> forms) {
        secrets = forms.stream()
                .map(form -> form.getBytes(StandardCharsets.UTF_8))
                .toList();
        secrets.forEach(secret -> begins[secret[0] & 0xff] = true);
        begins['%'] = true;
        begins['\\'] = true;
        begins['+'] |= begins[' '];
    }

    /** Masks a text that comes in parts. It holds back what may be the beginning of a secret. For one thread at a time. */
    public final class Filter {
        private byte[] held = new byte[0];

        /** Returns what can be passed on after this part. */
        public byte[] next(byte[] part) {
            byte[] text = Arrays.copyOf(held, held.length + part.length);
            System.arraycopy(part, 0, text, held.length, part.length);
            return mask(text, false);
        }

        public boolean holdsBack() {
            return held.length > 0;
        }

        /** Returns what it has held back, since nothing follows. */
        public byte[] end() {
            return mask(held, true);
        }

        private byte[] mask(byte[] text, boolean last) {
            ByteArrayOutputStream clean = new ByteArrayOutputStream(text.length);
            int copied = 0;
            int at = 0;
            while (at < text.length) {
                int found = match(text, at, last);
                if (found == UNDECIDED) {
                    break;
                } else if (found > 0) {
                    clean.write(text, copied, at - copied);
                    clean.writeBytes(MASK);
                    copied = at + found;
                }
                at += Math.max(1, found);
            }
            clean.write(text, copied, at - copied);
            held = Arrays.copyOfRange(text, at, text.length);
            return clean.toByteArray();
        }
    }

    public Filter filter() {
        return new Filter();
    }

    /** A whole text without its secrets. */
    public byte[] masked(byte[] text) {
        return filter().mask(text, true);
    }

    /**
     * @param last whether nothing follows this text
     * @return the length of the longest secret that begins at this index; 0 if none does; or {@link #UNDECIDED}
     */
    int match(byte[] text, int at, boolean last) {
        if (!begins[text[at] & 0xff]) {
            return 0;
        }
        int longest = 0;
        for (byte[] secret : secrets) {
            int literal = literal(secret, text, at);
            int encoded = encoded(secret, text, at);
            int json = inJson(secret, text, at);
            if (!last && (literal == UNDECIDED || encoded == UNDECIDED || json == UNDECIDED)) {
                return UNDECIDED;
            }
            longest = Math.max(Math.max(longest, json), Math.max(literal, encoded));
        }
        return longest;
    }

    /** Needed beside {@link #encoded} for a secret that itself contains {@code %25}. */
    private static int literal(byte[] secret, byte[] text, int at) {
        int there = Math.min(secret.length, text.length - at);
        if (!Arrays.equals(text, at, at + there, secret, 0, there)) {
            return 0;
        }
        return there == secret.length ? there : UNDECIDED;
    }

    private static int encoded(byte[] secret, byte[] text, int start) {
        int at = start;
        for (byte wanted : secret) {
            if (at == text.length) {
                return UNDECIDED;
            }
            int escape = escape(wanted, text, at);
            if (escape == UNDECIDED) {
                return UNDECIDED;
            } else if (escape > 0) {
                at += escape;
            } else if (text[at] == wanted || wanted == ' ' && text[at] == '+') {
                at++;
            } else {
                return 0;
            }
        }
        return at - start;
    }

    private static int inJson(byte[] secret, byte[] text, int start) {
        int at = start;
        int matched = 0;
        while (matched < secret.length) {
            if (at == text.length || (text[at] == '\\' && at + 1 == text.length)) {
                return UNDECIDED;
            } else if (text[at] != '\\') {
                if (text[at++] != secret[matched++]) {
                    return 0;
                }
            } else if (text[at + 1] != 'u') {
                int kind = "\"\\/bft".indexOf(text[at + 1]);
                if (kind < 0 || "\"\\/\b\f\t".charAt(kind) != secret[matched++]) {
                    return 0;
                }
                at += 2;
            } else {
                // In UTF-8 the leading ones of the first byte count the bytes of a character.
                int bytes = Math.max(1, Integer.numberOfLeadingZeros(~(secret[matched] << 24)));
                int length = unicodeEscape(new String(secret, matched, bytes, StandardCharsets.UTF_8), text, at);
                if (length <= 0) {
                    return length;
                }
                matched += bytes;
                at += length;
            }
        }
        return at - start;
    }

    private static int unicodeEscape(String character, byte[] text, int at) {
        StringBuilder escape = new StringBuilder();
        character
                .chars()
                .forEach(unit -> escape.append("\\u").append(HexFormat.of().toHexDigits((char) unit)));
        for (int i = 0; i < escape.length(); i++) {
            if (at + i == text.length) {
                return UNDECIDED;
            } else if (Character.toLowerCase(text[at + i] & 0xff) != escape.charAt(i)) {
                return 0;
            }
        }
        return escape.length();
    }

    private static int escape(byte wanted, byte[] text, int at) {
        if (text[at] != '%') {
            return 0;
        }
        for (int i = 1; i < ESCAPE_LENGTH; i++) {
            if (at + i == text.length) {
                return UNDECIDED;
            }
            int digit = i == 1 ? wanted >> 4 & 0xf : wanted & 0xf;
            if (Character.digit(text[at + i] & 0xff, 16) != digit) {
                return 0;
            }
        }
        return ESCAPE_LENGTH;
    }
}

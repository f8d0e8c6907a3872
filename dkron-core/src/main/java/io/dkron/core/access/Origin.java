package io.dkron.core.access;

import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Who asks for a change, and from where; recorded with it.
 *
 * @param caller name of the account; {@link #ANONYMOUS} where access is not controlled
 * @param login how the caller has proved it: {@code password}, {@code token}, {@code dashboard}, {@code certificate}; {@code none}
 *     otherwise
 * @param address of the client, or of the proxy before it; empty if it is not known
 * @param client how the client's program names itself; empty if it does not
 */
public record Origin(String caller, String login, String address, String client) {
    /** Stands for everybody while access is not controlled. */
    public static final String ANONYMOUS = "anonymous";

    private static final int LONGEST = 200;
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}]");

    /** What the leader does by itself. No account can have this name. */
    public static final Origin LEADER = new Origin("(leader)", "none", "", "");

    public Origin {
        caller = caller.isEmpty() ? ANONYMOUS : caller;
        Objects.requireNonNull(login, "login");
        address = line(address);
        client = line(client);
    }

    /** A request of which only the caller is known. */
    public static Origin of(Caller caller) {
        return new Origin(caller.name(), "", "", "");
    }

    /** The caller, or the address while access is not controlled. */
    public String author() {
        return caller.equals(ANONYMOUS) ? address : caller;
    }

    /** Clients choose this text freely. */
    private static String line(String text) {
        String clean = INVISIBLE.matcher(text).replaceAll(" ").strip();
        return clean.length() <= LONGEST ? clean : clean.substring(0, LONGEST);
    }
}

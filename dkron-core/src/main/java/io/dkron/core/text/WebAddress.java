package io.dkron.core.text;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Pattern;

/** Checks http and https URLs. Stateless. */
public final class WebAddress {
    /** {@link URI} finds no host in a name with an underscore, as Docker gives them. */
    private static final Pattern AUTHORITY = Pattern.compile("([^@]*@)?[\\w.-]+(:\\d{1,5})?");

    private WebAddress() {}

    /** Whether it has the scheme http or https, and a host. */
    public static boolean isValid(URI address) {
        return ("http".equalsIgnoreCase(address.getScheme()) || "https".equalsIgnoreCase(address.getScheme()))
                && (address.getHost() != null
                        || address.getRawAuthority() != null
                                && AUTHORITY.matcher(address.getRawAuthority()).matches());
    }

    public static boolean isValid(String text) {
        try {
            return isValid(new URI(text));
        } catch (URISyntaxException e) {
            return false;
        }
    }
}

package io.dkron.core.config;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Pattern;

/** The addresses whose first {@code bits} are those of {@code base}. */
record IpRange(InetAddress base, int bits) {
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
    private static final Pattern IPV6 = Pattern.compile("[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{1,44}");

    /** Reads {@code 10.0.0.0/8}, {@code fd00::/8} or a single address; empty for anything else. */
    static Optional<IpRange> parse(String text) {
        String[] parts = text.strip().split("/", 2);
        if (parts.length == 2 && !parts[1].matches("\\d{1,3}")) {
            return Optional.empty();
        }
        return address(parts[0])
                .map(base -> new IpRange(base, parts.length == 2 ? Integer.parseInt(parts[1]) : length(base)))
                .filter(range -> range.bits() <= length(range.base()));
    }

    /** Reads an IP address without asking DNS; empty for anything else. */
    static Optional<InetAddress> address(String text) {
        // The JDK looks up whatever it cannot parse, such as 300.1.1.1, unless it is in brackets.
        boolean ipv4 = IPV4.matcher(text).matches();
        if (!ipv4 && !IPV6.matcher(text).matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(InetAddress.getByName(ipv4 ? text : "[" + text + "]"));
        } catch (UnknownHostException malformed) {
            return Optional.empty();
        }
    }

    boolean contains(InetAddress address) {
        return length(address) == length(base) && prefix(address).equals(prefix(base));
    }

    private BigInteger prefix(InetAddress address) {
        return new BigInteger(1, address.getAddress()).shiftRight(length(address) - bits);
    }

    private static int length(InetAddress address) {
        return address.getAddress().length * Byte.SIZE;
    }
}

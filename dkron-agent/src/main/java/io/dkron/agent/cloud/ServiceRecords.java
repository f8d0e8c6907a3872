package io.dkron.agent.cloud;

import io.dkron.core.config.HostPort;
import io.dkron.core.config.JoinQuery;
import java.io.IOException;
import java.util.Collections;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/** Hosts and ports from SRV records in DNS. */
final class ServiceRecords {
    private ServiceRecords() {}

    @SuppressWarnings("BanJNDI") // the name is no URL, and the provider for DNS gives only text
    static List<HostPort> addresses(JoinQuery query) throws IOException {
        String name = "_" + query.get("service").orElseThrow() + "._"
                + query.get("proto").orElse("tcp") + "." + query.get("domain").orElseThrow();
        try {
            DirContext dns = new InitialDirContext(new Hashtable<>(Map.of(
                    Context.INITIAL_CONTEXT_FACTORY,
                    "com.sun.jndi.dns.DnsContextFactory",
                    Context.PROVIDER_URL,
                    "dns:" + query.get("server").map(server -> "//" + server).orElse(""))));
            try {
                Attribute records =
                        dns.getAttributes(name, new String[] {"SRV"}).get("SRV");
                return records == null
                        ? List.of()
                        : Collections.list(records.getAll()).stream()
                                .map(record -> record.toString().split(" ")) // priority, weight, port, host
                                .filter(words -> !words[3].equals("."))
                                .map(words ->
                                        new HostPort(words[3].replaceFirst("\\.$", ""), Integer.parseInt(words[2])))
                                .toList();
            } finally {
                dns.close();
            }
        } catch (NamingException e) {
            throw new IOException(name + ": " + e.getMessage(), e);
        }
    }
}

package io.dkron.agent.node;

import io.dkron.agent.gossip.Peer;
import io.dkron.agent.gossip.Peers;
import io.dkron.agent.log.VisibleText;
import io.dkron.agent.pem.Pem;
import io.dkron.core.config.HttpCertificate;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.warning.ResourceWarning;
import io.dkron.core.warning.WarningRules;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks this node's disks and certificates, and announces its warnings as gossip attributes. So every server knows the
 * warnings of all nodes without asking them, also without a leader.
 */
public final class NodeWarningChecker implements Runnable {
    public static final Duration INTERVAL = Duration.ofSeconds(30);

    private static final Logger LOG = System.getLogger(NodeWarningChecker.class.getName());
    private static final int MAX_TEXT = 500;
    private static final int MAX_PER_KIND = 4;

    private final Settings settings;
    private final Peers peers;
    private final InstantSource clock;

    public NodeWarningChecker(Settings settings, Peers peers, InstantSource clock) {
        this.settings = settings;
        this.peers = peers;
        this.clock = clock;
    }

    /** The warnings that a node has announced. */
    public static Stream<ResourceWarning> of(Peer peer) {
        return ResourceWarning.Kind.OF_NODES.stream()
                .flatMap(kind -> peer.attribute(attribute(kind)).stream()
                        .flatMap(String::lines)
                        .limit(MAX_PER_KIND)
                        .map(text -> new ResourceWarning(kind, peer.member().name(), text)));
    }

    /** Replaces this node's warnings of one kind, and logs a change. Call it after gossip has started. */
    public static void announce(Peers peers, ResourceWarning.Kind kind, List<String> texts) {
        List<String> lines = texts.stream()
                .map(text -> VisibleText.of(text.substring(0, Math.min(text.length(), MAX_TEXT))))
                .toList();
        String value = String.join("\n", lines);
        if (peers.self().attribute(attribute(kind)).orElse("").equals(value)) {
            return;
        }
        peers.update(self -> {
            Map<String, String> attributes = new TreeMap<>(self.attributes());
            attributes.put(attribute(kind), value);
            attributes.remove(attribute(kind), "");
            return self.with(attributes);
        });
        lines.forEach(line -> LOG.log(Level.WARNING, "warning raised kind={0} reason=\"{1}\"", kind.text(), line));
        if (lines.isEmpty()) {
            LOG.log(Level.INFO, "warning cleared kind={0}", kind.text());
        }
    }

    private static String attribute(ResourceWarning.Kind kind) {
        return "warning-" + kind.text();
    }

    @Override
    public void run() {
        announce(peers, ResourceWarning.Kind.CERTIFICATE, certificates());
        announce(peers, ResourceWarning.Kind.DISK, disks());
    }

    private List<String> disks() {
        List<String> texts = new ArrayList<>();
        disk(Setting.DATA_DIR).ifPresent(texts::add);
        if (settings.bool(Setting.SERVER)) {
            disk(Setting.BACKUP_DIR).ifPresent(texts::add);
        }
        return texts;
    }

    /** A folder that does not exist has the size 0, and gets no warning. */
    private Optional<String> disk(Setting setting) {
        return settings.path(setting)
                .map(Path::toFile)
                .flatMap(folder -> WarningRules.disk(
                        setting.key() + " " + folder, folder.getUsableSpace(), folder.getTotalSpace()));
    }

    private List<String> certificates() {
        List<String> texts = new ArrayList<>();
        HttpCertificate.of(settings).ifPresent(https -> {
            certificate(https.certificateFrom(), Optional.of(https.key())).ifPresent(texts::add);
            certificate(Setting.HTTP_CLIENT_CA_FILE, Optional.empty()).ifPresent(texts::add);
        });
        certificate(Setting.CERT_FILE, settings.path(Setting.KEY_FILE)).ifPresent(texts::add);
        certificate(Setting.TRUSTED_CA_FILE, Optional.empty()).ifPresent(texts::add);
        return texts.stream().distinct().toList(); // HTTPS may use the certificate of RPC
    }

    /** @param key of the first certificate of a chain; empty for a file of authorities */
    private Optional<String> certificate(Setting setting, Optional<Path> key) {
        Optional<Path> file = settings.path(setting);
        if (file.isEmpty()) {
            return Optional.empty();
        }
        String name = setting.key() + " " + file.get();
        try {
            List<X509Certificate> all = Pem.certificates(file.get());
            if (key.isPresent() && !Pem.belong(all.get(0), Pem.key(key.get()))) {
                return Optional.of(name + " does not match its key, so the old certificate stays in use");
            }
            return key.isPresent()
                    ? WarningRules.chain(name, all, clock.instant())
                    : WarningRules.authorities(name, all, clock.instant());
        } catch (IOException | GeneralSecurityException e) {
            return Optional.of(name + " cannot be checked: " + e.getMessage());
        }
    }
}

package io.dkron.connectors.backends;

import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Optional;

/**
 * Loads a backend's own libraries. From outside it takes only the JDK, and the types that the backend shares with the
 * server. So a client's gRPC or Netty cannot conflict with the server's, whatever their versions.
 */
final class BackendLoader extends URLClassLoader {
    /** RocksDB is among them so that its native library is packed and loaded once. */
    private static final List<String> SHARED = List.of("io.dkron.core.", "org.rocksdb.");

    static {
        registerAsParallelCapable();
    }

    private final ClassLoader server;

    /** @param server loads the shared types */
    BackendLoader(List<Path> libraries, ClassLoader server) {
        super("dkron-backend", urls(libraries), ClassLoader.getPlatformClassLoader());
        this.server = server;
    }

    private static URL[] urls(List<Path> libraries) {
        return libraries.stream().map(BackendLoader::url).toArray(URL[]::new);
    }

    private static URL url(Path library) {
        try {
            return library.toUri().toURL();
        } catch (MalformedURLException e) {
            throw new IllegalStateException(e); // the URL of a file is always valid
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        return SHARED.stream().anyMatch(name::startsWith) ? server.loadClass(name) : super.findClass(name);
    }

    /** {@inheritDoc} Finds only files of this backend and of the JDK. */
    @Override
    public URL getResource(String name) {
        return Optional.ofNullable(findResource(name)).orElseGet(() -> super.getResource(name));
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        Enumeration<URL> own = findResources(name);
        return own.hasMoreElements() ? own : Collections.emptyEnumeration();
    }
}

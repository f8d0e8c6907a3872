package io.dkron.agent.container;

import java.util.List;
import java.util.concurrent.Executor;

/**
 * What the container runs of a node share.
 *
 * @param node the id of its data directory
 * @param networks that jobs may join; the first is the default
 * @param threads for transfers; never makes one wait
 */
record ContainerHost(
        String node, EngineTransport transport, MountGuard mounts, List<String> networks, Executor threads) {}

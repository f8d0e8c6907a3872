package io.dkron.server.service.memory;

import java.util.concurrent.atomic.AtomicLong;

/** Limits the memory for JSON that is kept with jobs to a share of the heap. Safe for many threads. */
public final class JsonRoom {
    private final long most;
    private final AtomicLong taken = new AtomicLong();

    public JsonRoom(long most) {
        this.most = most;
    }

    /** 1/32 of the maximum heap. */
    public static JsonRoom ofHeap() {
        return new JsonRoom(Runtime.getRuntime().maxMemory() / 32);
    }

    /** Reserves this many bytes; returns false if there is no room. */
    public boolean take(int bytes) {
        if (taken.addAndGet(bytes) <= most) {
            return true;
        }
        taken.addAndGet(-bytes);
        return false;
    }

    public void give(int bytes) {
        taken.addAndGet(-bytes);
    }

    public long taken() {
        return taken.get();
    }
}

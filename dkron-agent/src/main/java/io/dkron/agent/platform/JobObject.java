package io.dkron.agent.platform;

import static io.dkron.agent.platform.WindowsApi.KERNEL;
import static io.dkron.agent.platform.WindowsApi.check;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import com.sun.jna.platform.win32.WinError;
import com.sun.jna.platform.win32.WinNT;
import com.sun.jna.platform.win32.WinNT.HANDLE;
import com.sun.jna.platform.win32.WinNT.HANDLEByReference;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** The processes of a run on Windows. It has a random name, by which a restarted node opens it. */
record JobObject(String id, HANDLE handle) implements ProcessGroup {
    private static final String NAME_PREFIX = "Global\\dkron-";
    private static final int ACCESS_QUERY = 0x4;
    private static final int ACCESS_TERMINATE = 0x8;
    private static final int KILL_ON_CLOSE = 0x2000;

    /** Without it, a program that asks to start its child outside the job fails. */
    private static final int BREAKAWAY_OK = 0x800;

    // JOBOBJECT_EXTENDED_LIMIT_INFORMATION
    private static final int LIMITS = 9;
    private static final int LIMITS_SIZE_32 = 112;
    private static final int LIMITS_SIZE_64 = 144;
    private static final int LIMIT_FLAGS_OFFSET = 16;

    // JOBOBJECT_BASIC_PROCESS_ID_LIST
    private static final int PID_LIST = 3;
    private static final int PID_COUNT_OFFSET = 4;
    private static final int PIDS_OFFSET = 8;
    private static final int MAX_PIDS = 8_192;

    /** Until {@link #outliveNode}, its processes end when it is closed, or the node dies. */
    static JobObject create() throws IOException {
        String id = UUID.randomUUID().toString();
        HANDLE handle = KERNEL.CreateJobObject(null, NAME_PREFIX + id);
        check(handle != null, "create a job object");
        JobObject job = new JobObject(id, handle);
        try {
            job.setLimits(BREAKAWAY_OK | KILL_ON_CLOSE);
            return job;
        } catch (IOException e) {
            job.close();
            throw e;
        }
    }

    static Optional<ProcessGroup> open(String id) {
        return Optional.ofNullable(KERNEL.OpenJobObject(ACCESS_QUERY | ACCESS_TERMINATE, false, NAME_PREFIX + id))
                .map(handle -> new JobObject(id, handle));
    }

    /** The name lasts only while a handle is open, so the first process gets one. That fails if it has already ended, which is harmless. */
    void outliveNode(HANDLE first) throws IOException {
        KERNEL.DuplicateHandle(
                KERNEL.GetCurrentProcess(), handle, first, new HANDLEByReference(), WinNT.SYNCHRONIZE, true, 0);
        setLimits(BREAKAWAY_OK);
    }

    private void setLimits(int flags) throws IOException {
        int size = Native.POINTER_SIZE == Long.BYTES ? LIMITS_SIZE_64 : LIMITS_SIZE_32;
        try (Memory limits = new Memory(size)) {
            limits.clear();
            limits.setInt(LIMIT_FLAGS_OFFSET, flags);
            check(KERNEL.SetInformationJobObject(handle, LIMITS, limits, size), "configure a job object");
        }
    }

    @Override
    public List<Long> pids() throws IOException {
        int size = PIDS_OFFSET + MAX_PIDS * Native.POINTER_SIZE;
        try (Memory list = new Memory(size)) {
            list.clear();
            check(
                    KERNEL.QueryInformationJobObject(handle, PID_LIST, list, size, null)
                            || Native.getLastError() == WinError.ERROR_MORE_DATA,
                    "list the processes of a job object");
            return Stream.of(list.getPointerArray(PIDS_OFFSET, list.getInt(PID_COUNT_OFFSET)))
                    .map(pid -> Pointer.nativeValue(pid))
                    .toList();
        }
    }

    @Override
    public void kill() throws IOException {
        check(KERNEL.TerminateJobObject(handle, 1), "end a job object");
    }

    @Override
    public void close() {
        KERNEL.CloseHandle(handle);
    }
}

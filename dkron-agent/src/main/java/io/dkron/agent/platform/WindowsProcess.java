package io.dkron.agent.platform;

import static io.dkron.agent.platform.WindowsApi.KERNEL;
import static io.dkron.agent.platform.WindowsApi.check;

import com.sun.jna.Native;
import com.sun.jna.platform.win32.WinBase;
import com.sun.jna.platform.win32.WinBase.PROCESS_INFORMATION;
import com.sun.jna.platform.win32.WinError;
import com.sun.jna.platform.win32.WinNT.HANDLE;
import com.sun.jna.ptr.IntByReference;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.OptionalInt;

/** A process of {@link WindowsLauncher}. */
record WindowsProcess(PROCESS_INFORMATION handles, JobObject group, InputStream output) implements LaunchedProcess {
    @Override
    public long pid() {
        return handles.dwProcessId.longValue();
    }

    /** In this order, a crash of the node leaves no process suspended for ever. */
    @Override
    public void resume() throws IOException {
        check(KERNEL.ResumeThread(handles.hThread) >= 0, "resume the process");
        group.outliveNode(handles.hProcess);
    }

    @Override
    public OptionalInt awaitExit(long millis) throws IOException, InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        int state = KERNEL.WaitForSingleObject(handles.hProcess, Math.toIntExact(millis));
        if (state == WinError.WAIT_TIMEOUT) {
            return OptionalInt.empty();
        }
        IntByReference code = new IntByReference();
        check(
                state == WinBase.WAIT_OBJECT_0 && KERNEL.GetExitCodeProcess(handles.hProcess, code),
                "read the exit code");
        return OptionalInt.of(code.getValue());
    }

    @Override
    public void close() {
        KERNEL.CloseHandle(handles.hThread);
        KERNEL.CloseHandle(handles.hProcess);
        group.close();
    }

    /** The reading end of a pipe. For one thread. */
    static final class PipeStream extends InputStream {
        private final HANDLE pipe;
        private boolean closed;

        PipeStream(HANDLE pipe) {
            this.pipe = pipe;
        }

        @Override
        public int read() throws IOException {
            byte[] one = readNBytes(1);
            return one.length == 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            byte[] bytes = offset == 0 ? target : new byte[length];
            Objects.checkFromIndexSize(offset, length, target.length);
            IntByReference count = new IntByReference();
            while (length > 0 && count.getValue() == 0) { // a write of no bytes ends a read too
                if (!KERNEL.ReadFile(pipe, bytes, length, count, null)) {
                    check(Native.getLastError() == WinError.ERROR_BROKEN_PIPE, "read the pipe");
                    return -1;
                }
            }
            System.arraycopy(bytes, 0, target, offset, count.getValue());
            return count.getValue();
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                KERNEL.CloseHandle(pipe);
            }
        }
    }
}

package io.dkron.agent.platform;

import static io.dkron.agent.platform.WindowsApi.KERNEL;
import static io.dkron.agent.platform.WindowsApi.check;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import com.sun.jna.Structure;
import com.sun.jna.platform.win32.BaseTSD.SIZE_T;
import com.sun.jna.platform.win32.BaseTSD.ULONG_PTRByReference;
import com.sun.jna.platform.win32.WinBase;
import com.sun.jna.platform.win32.WinBase.PROCESS_INFORMATION;
import com.sun.jna.platform.win32.WinDef.DWORD;
import com.sun.jna.platform.win32.WinNT;
import com.sun.jna.platform.win32.WinNT.HANDLE;
import com.sun.jna.platform.win32.WinNT.HANDLEByReference;
import io.dkron.agent.process.Programs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates a process suspended and inside a job object, which {@link ProcessBuilder} cannot do. The words of a command must be
 * quoted already, except for the program.
 */
public final class WindowsLauncher implements ProcessLauncher {
    private static final int ATTRIBUTE_HANDLE_LIST = 0x20002;
    private static final int ATTRIBUTE_JOB_LIST = 0x2000d;
    private static final int PIPE_BYTES = 65_536;

    /** The process gets a hidden console of its own, so Ctrl-C at the node does not reach it. */
    private static final int FLAGS = WinBase.CREATE_NO_WINDOW
            | WinBase.CREATE_SUSPENDED
            | WinBase.CREATE_UNICODE_ENVIRONMENT
            | WinBase.EXTENDED_STARTUPINFO_PRESENT;

    /** {@code STARTUPINFOEX}. Public for JNA. */
    @Structure.FieldOrder("attributes")
    public static final class StartupInfo extends WinBase.STARTUPINFO {
        public Pointer attributes;
    }

    WindowsLauncher() {}

    @Override
    public Optional<ProcessGroup> find(String id) {
        return JobObject.open(id);
    }

    @Override
    public LaunchedProcess launch(ProcessBuilder command) throws IOException {
        JobObject job = JobObject.create();
        List<HANDLE> toClose = new ArrayList<>(List.of(job.handle()));
        synchronized (Programs.class) { // a program that Java starts meanwhile would inherit the pipe
            try {
                HANDLE input = openInput(command.redirectInput().file().getPath());
                toClose.add(input);
                HANDLEByReference reading = new HANDLEByReference();
                HANDLEByReference writing = new HANDLEByReference();
                check(KERNEL.CreatePipe(reading, writing, null, PIPE_BYTES), "create a pipe");
                toClose.addAll(List.of(reading.getValue(), writing.getValue()));
                PROCESS_INFORMATION process = createInJob(command, job, input, writing.getValue());
                toClose.removeAll(List.of(job.handle(), reading.getValue()));
                return new WindowsProcess(process, job, new WindowsProcess.PipeStream(reading.getValue()));
            } finally {
                toClose.forEach(KERNEL::CloseHandle);
            }
        }
    }

    private static HANDLE openInput(String file) throws IOException {
        int sharing = WinNT.FILE_SHARE_READ | WinNT.FILE_SHARE_WRITE | WinNT.FILE_SHARE_DELETE;
        HANDLE input = KERNEL.CreateFile(file, WinNT.GENERIC_READ, sharing, null, WinNT.OPEN_EXISTING, 0, null);
        check(!WinBase.INVALID_HANDLE_VALUE.equals(input), "open " + file);
        return input;
    }

    private static PROCESS_INFORMATION createInJob(ProcessBuilder command, JobObject job, HANDLE input, HANDLE output)
            throws IOException {
        for (HANDLE handle : List.of(input, output)) {
            check(
                    KERNEL.SetHandleInformation(handle, WinBase.HANDLE_FLAG_INHERIT, WinBase.HANDLE_FLAG_INHERIT),
                    "share a handle");
        }
        ULONG_PTRByReference size = new ULONG_PTRByReference();
        KERNEL.InitializeProcThreadAttributeList(null, 2, 0, size); // fails, and reports the size
        try (Memory attributes = new Memory(size.getValue().longValue());
                Memory inherited = array(input, output);
                Memory jobs = array(job.handle())) {
            check(KERNEL.InitializeProcThreadAttributeList(attributes, 2, 0, size), "create an attribute list");
            try {
                check(set(attributes, ATTRIBUTE_HANDLE_LIST, inherited), "pass handles on");
                check(
                        set(attributes, ATTRIBUTE_JOB_LIST, jobs),
                        "use a job object, which needs Windows 10 or Server 2016");
                StartupInfo startup = new StartupInfo();
                startup.attributes = attributes;
                startup.dwFlags = WinBase.STARTF_USESTDHANDLES;
                startup.hStdInput = input;
                startup.hStdOutput = output;
                startup.hStdError = output;
                return create(command, startup);
            } finally {
                KERNEL.DeleteProcThreadAttributeList(attributes);
            }
        }
    }

    private static PROCESS_INFORMATION create(ProcessBuilder command, StartupInfo startup) throws IOException {
        String program = command.command().get(0);
        String line = Stream.concat(
                        Stream.of("\"" + program + "\""),
                        command.command().stream().skip(1))
                .collect(Collectors.joining(" "));
        if (line.indexOf('\0') >= 0) {
            throw new IOException("the command contains NUL");
        }
        // Windows wants them sorted. ProcessBuilder has refused those with NUL.
        char[] variables = command.environment().entrySet().stream()
                .sorted(Comparator.comparing(variable -> variable.getKey().toUpperCase(Locale.ROOT)))
                .map(variable -> variable.getKey() + "=" + variable.getValue())
                .collect(Collectors.joining("\0", "", "\0\0"))
                .toCharArray();
        try (Memory environment = new Memory((long) variables.length * Character.BYTES)) {
            environment.write(0, variables, 0, variables.length);
            PROCESS_INFORMATION process = new PROCESS_INFORMATION();
            check(
                    KERNEL.CreateProcessW(
                            program,
                            Native.toCharArray(line),
                            null,
                            null,
                            true,
                            new DWORD(FLAGS),
                            environment,
                            command.directory().getPath(),
                            startup,
                            process),
                    "run " + program);
            return process;
        }
    }

    private static boolean set(Memory attributes, int attribute, Memory value) {
        return KERNEL.UpdateProcThreadAttribute(
                attributes, 0, new SIZE_T(attribute), value, new SIZE_T(value.size()), null, null);
    }

    private static Memory array(HANDLE... handles) {
        Memory array = new Memory((long) handles.length * Native.POINTER_SIZE);
        array.write(0, Stream.of(handles).map(HANDLE::getPointer).toArray(Pointer[]::new), 0, handles.length);
        return array;
    }
}

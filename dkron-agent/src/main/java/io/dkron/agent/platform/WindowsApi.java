package io.dkron.agent.platform;

import com.sun.jna.LastErrorException;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import com.sun.jna.platform.win32.BaseTSD.SIZE_T;
import com.sun.jna.platform.win32.BaseTSD.ULONG_PTRByReference;
import com.sun.jna.platform.win32.Kernel32;
import com.sun.jna.platform.win32.Kernel32Util;
import com.sun.jna.platform.win32.WinNT.HANDLE;
import com.sun.jna.win32.W32APIOptions;
import io.dkron.agent.process.Installation;
import java.io.IOException;
import java.util.Arrays;

/** Calls functions of Windows for which Java has no API, through JNA. Loaded only by an agent on Windows. */
final class WindowsApi {
    static final Functions KERNEL = load();

    private WindowsApi() {}

    /** Adds those that JNA does not declare. */
    interface Functions extends Kernel32 {
        HANDLE CreateJobObject(Pointer security, String name);

        HANDLE OpenJobObject(int access, boolean inherit, String name);

        boolean SetInformationJobObject(HANDLE job, int kind, Pointer value, int size);

        boolean QueryInformationJobObject(HANDLE job, int kind, Pointer value, int size, Pointer written);

        boolean TerminateJobObject(HANDLE job, int exitCode);

        boolean InitializeProcThreadAttributeList(Pointer list, int count, int flags, ULONG_PTRByReference size);

        boolean UpdateProcThreadAttribute(
                Pointer list,
                int flags,
                SIZE_T attribute,
                Pointer value,
                SIZE_T size,
                Pointer previous,
                Pointer written);

        void DeleteProcThreadAttributeList(Pointer list);

        int ResumeThread(HANDLE thread);

        int GetACP();

        int GetOEMCP();

        int WideCharToMultiByte(
                int page, int flags, char[] text, int length, byte[] bytes, int size, Pointer substitute, Pointer used);
    }

    /** JNA would unpack its DLL into the temporary folder, which other users can write to if the node is a service. */
    private static Functions load() {
        Installation.home().ifPresent(home -> {
            System.setProperty(
                    "jna.boot.library.path",
                    home.resolve("native")
                            .resolve(com.sun.jna.Platform.RESOURCE_PREFIX)
                            .toString());
            System.setProperty("jna.nounpack", "true");
        });
        return Native.load("kernel32", Functions.class, W32APIOptions.UNICODE_OPTIONS);
    }

    /** Call directly after the function, whose error it reads. */
    static void check(boolean succeeded, String action) throws IOException {
        if (!succeeded) {
            int error = Native.getLastError();
            throw new IOException("cannot " + action + ": " + describe(error) + " (error " + error + ")");
        }
    }

    private static String describe(int error) {
        try {
            return Kernel32Util.formatMessage(error);
        } catch (LastErrorException e) {
            return "Windows has no text for this";
        }
    }

    /** As Windows encodes it, with similar characters for missing ones. Empty if it does not know the code page. */
    static byte[] encode(String text, int codePage) {
        byte[] bytes = new byte[text.length() * 8];
        return Arrays.copyOf(
                bytes,
                KERNEL.WideCharToMultiByte(
                        codePage, 0, text.toCharArray(), text.length(), bytes, bytes.length, null, null));
    }
}

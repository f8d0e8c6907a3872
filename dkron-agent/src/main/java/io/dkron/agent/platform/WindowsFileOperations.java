package io.dkron.agent.platform;

import com.sun.security.auth.module.NTSystem;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/** Files on Windows. Like root on Linux, the account SYSTEM does not count as another user. */
final class WindowsFileOperations implements FileOperations {
    private static final int RENAME_ATTEMPTS = 40;
    private static final Duration RENAME_PAUSE = Duration.ofMillis(50);

    private record Accounts(UserPrincipal user, UserPrincipal system) {}

    private record InitialAcl(List<AclEntry> value) implements FileAttribute<List<AclEntry>> {
        @Override
        public String name() {
            return "acl:acl";
        }
    }

    private Optional<Accounts> accounts = Optional.empty();

    /** From the token of the process: for a service, {@code user.name} can be the name of the machine. */
    private synchronized Accounts accounts() throws IOException {
        if (accounts.isEmpty()) {
            NTSystem token = new NTSystem();
            accounts = Optional.of(
                    new Accounts(lookUp(token.getDomain() + "\\" + token.getName()), lookUp("NT AUTHORITY\\SYSTEM")));
        }
        return accounts.get();
    }

    private static UserPrincipal lookUp(String name) throws IOException {
        try {
            return FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName(name);
        } catch (IOException e) {
            throw new IOException("cannot look up the account " + name, e);
        }
    }

    @Override
    public FileAttribute<?> privateFile() throws IOException {
        return new InitialAcl(List.of(fullControl(accounts().user(), false)));
    }

    @Override
    public FileAttribute<?> privateDirectory() throws IOException {
        return new InitialAcl(List.of(fullControl(accounts().user(), true)));
    }

    private static AclEntry fullControl(UserPrincipal account, boolean directory) {
        return AclEntry.newBuilder()
                .setType(AclEntryType.ALLOW)
                .setPrincipal(account)
                .setPermissions(AclEntryPermission.values())
                .setFlags(directory ? Set.of(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT) : Set.of())
                .build();
    }

    @Override
    public boolean isOpenToOthers(Path path) throws IOException {
        List<UserPrincipal> trusted = List.of(accounts().user(), accounts().system());
        return acl(path).getAcl().stream()
                .anyMatch(entry -> entry.type() == AclEntryType.ALLOW && !trusted.contains(entry.principal()));
    }

    @Override
    public void closeToOthers(Path path) throws IOException {
        acl(path).setAcl(List.of(fullControl(accounts().user(), Files.isDirectory(path))));
    }

    private static AclFileAttributeView acl(Path path) {
        return Files.getFileAttributeView(path, AclFileAttributeView.class);
    }

    @Override
    public String closeCommand(Path path) {
        return "icacls \"" + path + "\" /t /inheritance:r /grant:r ACCOUNT:F";
    }

    @Override
    public void forceDirectory(Path directory) {
        // Java cannot open a directory here. NTFS records names in its own log.
    }

    /** A rename fails while a virus scanner or another reader has the file open, so it is repeated for two seconds. */
    @Override
    public void replace(Path source, Path target) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                Files.move(source, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
                return;
            } catch (FileSystemException e) {
                if (attempt == RENAME_ATTEMPTS || e instanceof NoSuchFileException) {
                    throw e;
                }
                LockSupport.parkNanos(RENAME_PAUSE.toNanos());
            }
        }
    }
}

/*
 * A preloaded library that stands between a process and the folder DISK_FOLDER. In place of forcing, it notes in
 * DISK_RECORDS/journal what would be on the disk, and keeps a link to each such file in DISK_RECORDS/inodes.
 *
 * DISK_KILL_AT  the number of the force before which the process is killed
 * DISK_FULL_AT  the number of the force after which writes fail
 * DISK_IGNORE   the end of the names of files whose forces are dropped
 * While DISK_RECORDS/full exists, writes fail. While DISK_RECORDS/broken exists, forces do.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static _Atomic long forces;

static int is_watched(int fd, char *path) {
    char link[32];
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    ssize_t length = readlink(link, path, PATH_MAX - 1);
    path[length < 0 ? 0 : length] = 0;
    const char *folder = getenv("DISK_FOLDER");
    return strncmp(path, folder, strlen(folder)) == 0;
}

static const char *record(char *path, const char *name) {
    snprintf(path, PATH_MAX, "%s/%s", getenv("DISK_RECORDS"), name);
    return path;
}

static int is_set(const char *flag) {
    char path[PATH_MAX];
    return access(record(path, flag), F_OK) == 0;
}

/* The link also keeps the number from being used for another file. */
static int keep(int folder, const char *name, ino_t inode) {
    char kept[32], path[PATH_MAX];
    snprintf(kept, sizeof kept, "inodes/%lu", (unsigned long) inode);
    return linkat(folder, name, AT_FDCWD, record(path, kept), 0) == 0 || errno == EEXIST;
}

static void note_folder(FILE *journal, const char *path) {
    DIR *folder = opendir(path);
    fprintf(journal, "folder %s", path);
    for (struct dirent *entry; folder && (entry = readdir(folder));) {
        struct stat file;
        if (entry->d_name[0] == '.' || fstatat(dirfd(folder), entry->d_name, &file, 0) != 0) {
            continue;
        }
        if (S_ISDIR(file.st_mode)) {
            fprintf(journal, " %s=folder", entry->d_name);
        } else if (keep(dirfd(folder), entry->d_name, file.st_ino)) {
            fprintf(journal, " %s=%lu", entry->d_name, (unsigned long) file.st_ino);
        }
    }
    if (folder) {
        closedir(folder);
    }
}

static int is_ignored(const char *path) {
    const char *end = getenv("DISK_IGNORE");
    return end && strlen(path) >= strlen(end) && strcmp(path + strlen(path) - strlen(end), end) == 0;
}

int fsync(int fd) {
    char path[PATH_MAX], name[PATH_MAX];
    struct stat file;
    if (!is_watched(fd, path) || is_ignored(path) || fstat(fd, &file) != 0) {
        return 0;
    }
    if (is_set("broken")) {
        errno = EIO;
        return -1;
    }
    pthread_mutex_lock(&lock);
    const char *kill_at = getenv("DISK_KILL_AT");
    forces++;
    if (kill_at && forces == atol(kill_at)) {
        raise(SIGKILL);
    }
    FILE *journal = fopen(record(name, "journal"), "a");
    if (S_ISDIR(file.st_mode)) {
        note_folder(journal, path);
    } else if (keep(AT_FDCWD, path, file.st_ino)) {
        fprintf(journal, "file %lu %ld", (unsigned long) file.st_ino, (long) file.st_size);
    }
    fputs(" end\n", journal);
    fclose(journal);
    pthread_mutex_unlock(&lock);
    return 0;
}

int fdatasync(int fd) {
    return fsync(fd);
}

static int is_full(void) {
    const char *full_at = getenv("DISK_FULL_AT");
    return (full_at && forces >= atol(full_at)) || is_set("full");
}

ssize_t write(int fd, const void *bytes, size_t count) {
    char path[PATH_MAX];
    if (fd > STDERR_FILENO && is_full() && is_watched(fd, path)) {
        syscall(SYS_write, fd, bytes, count / 2); /* a disk fills up in the middle of a write */
        errno = ENOSPC;
        return -1;
    }
    return syscall(SYS_write, fd, bytes, count);
}

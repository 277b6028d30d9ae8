/*
 * A FUSE file system that shows a local directory as if its server were some way off.
 *
 *   slow-server BACKING POINT MICROSECONDS
 *
 * A call waits where an NFS client with warm caches must ask its server: to open, list, make, remove,
 * rename or link a name, to change attributes, and to lock. Written bytes wait once, when the file is
 * synced or closed. Lookups, attributes, reads and syncs of directories are free, and nothing is synced
 * to the backing directory. Each wait prints the id of the waiting thread on standard output.
 */
#define FUSE_USE_VERSION 312
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fuse.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

struct handle {
  int descriptor;
  atomic_bool has_unsent_bytes;
};

static const char *backing;
static useconds_t round_trip;

static void ask_server(void) {
  dprintf(STDOUT_FILENO, "%d\n", fuse_get_context()->pid);
  usleep(round_trip);
}

/* The working directory is BACKING. */
static const char *local(const char *path) { return path[1] == '\0' ? "." : path + 1; }

static int outcome(long returned) { return returned < 0 ? -errno : (int)returned; }

/* The call is made after the wait. */
#define REMOTE(call) (ask_server(), outcome(call))

static struct handle *handle_of(const struct fuse_file_info *file) {
  return (struct handle *)(uintptr_t)file->fh;
}

static int descriptor_of(const struct fuse_file_info *file) { return handle_of(file)->descriptor; }

static void *on_init(struct fuse_conn_info *connection, struct fuse_config *config) {
  config->use_ino = 1;
  config->kernel_cache = 1;
  config->attr_timeout = 60;
  config->entry_timeout = 60;
  /* Otherwise libfuse locks the path of each open file, and renames a removed one. */
  config->nullpath_ok = 1;
  config->hard_remove = 1;
  if (chdir(backing) < 0) abort();
  return NULL;
}

static int on_create(const char *path, mode_t mode, struct fuse_file_info *file) {
  int descriptor = REMOTE(open(local(path), file->flags & ~O_DIRECT, mode));
  if (descriptor < 0) return descriptor;
  struct handle *handle = calloc(1, sizeof *handle);
  if (handle == NULL) abort();
  handle->descriptor = descriptor;
  file->fh = (uintptr_t)handle;
  return 0;
}

static int on_open(const char *path, struct fuse_file_info *file) {
  return on_create(path, 0, file);
}

static int on_release(const char *path, struct fuse_file_info *file) {
  close(descriptor_of(file));
  free(handle_of(file));
  return 0;
}

static int on_read(const char *path, char *bytes, size_t size, off_t at, struct fuse_file_info *file) {
  return outcome(pread(descriptor_of(file), bytes, size, at));
}

static int on_write(const char *path, const char *bytes, size_t size, off_t at,
                    struct fuse_file_info *file) {
  handle_of(file)->has_unsent_bytes = 1;
  return outcome(pwrite(descriptor_of(file), bytes, size, at));
}

static int on_flush(const char *path, struct fuse_file_info *file) {
  if (atomic_exchange(&handle_of(file)->has_unsent_bytes, 0)) ask_server();
  return 0;
}

static int on_fsync(const char *path, int is_data_only, struct fuse_file_info *file) {
  return on_flush(path, file);
}

/* Without offsets, libfuse asks once for all names. */
static int on_readdir(const char *path, void *names, fuse_fill_dir_t add, off_t at,
                      struct fuse_file_info *file, enum fuse_readdir_flags flags) {
  struct dirent **entries;
  int count = REMOTE(scandirat(descriptor_of(file), ".", &entries, NULL, NULL));
  if (count < 0) return count;
  for (int index = 0; index < count; index++) {
    struct dirent *entry = entries[index];
    add(names, entry->d_name, &(struct stat){.st_ino = entry->d_ino, .st_mode = DTTOIF(entry->d_type)}, 0, 0);
    free(entry);
  }
  free(entries);
  return 0;
}

static int on_getattr(const char *path, struct stat *status, struct fuse_file_info *file) {
  return outcome(file ? fstat(descriptor_of(file), status) : lstat(local(path), status));
}

static int on_readlink(const char *path, char *target, size_t room) {
  int length = outcome(readlink(local(path), target, room - 1));
  if (length < 0) return length;
  target[length] = '\0';
  return 0;
}

static int on_chmod(const char *path, mode_t mode, struct fuse_file_info *file) {
  return REMOTE(file ? fchmod(descriptor_of(file), mode) : chmod(local(path), mode));
}

static int on_truncate(const char *path, off_t size, struct fuse_file_info *file) {
  return REMOTE(file ? ftruncate(descriptor_of(file), size) : truncate(local(path), size));
}

static int on_utimens(const char *path, const struct timespec times[2], struct fuse_file_info *file) {
  return REMOTE(file ? futimens(descriptor_of(file), times)
                     : utimensat(AT_FDCWD, local(path), times, AT_SYMLINK_NOFOLLOW));
}

static int on_rename(const char *from, const char *to, unsigned flags) {
  return REMOTE(renameat2(AT_FDCWD, local(from), AT_FDCWD, local(to), flags));
}

static int on_flock(const char *path, struct fuse_file_info *file, int operation) {
  return REMOTE(flock(descriptor_of(file), operation));
}

static int on_mkdir(const char *path, mode_t mode) { return REMOTE(mkdir(local(path), mode)); }
static int on_rmdir(const char *path) { return REMOTE(rmdir(local(path))); }
static int on_unlink(const char *path) { return REMOTE(unlink(local(path))); }
static int on_link(const char *from, const char *to) { return REMOTE(link(local(from), local(to))); }
static int on_symlink(const char *target, const char *path) { return REMOTE(symlink(target, local(path))); }
static int on_statfs(const char *path, struct statvfs *space) { return REMOTE(statvfs(".", space)); }

static const struct fuse_operations operations = {
    .init = on_init,         .create = on_create,     .open = on_open,         .opendir = on_open,
    .release = on_release,   .releasedir = on_release, .read = on_read,        .write = on_write,
    .flush = on_flush,       .fsync = on_fsync,       .readdir = on_readdir,   .getattr = on_getattr,
    .readlink = on_readlink, .chmod = on_chmod,       .truncate = on_truncate, .utimens = on_utimens,
    .rename = on_rename,     .flock = on_flock,       .mkdir = on_mkdir,       .rmdir = on_rmdir,
    .unlink = on_unlink,     .link = on_link,         .symlink = on_symlink,   .statfs = on_statfs,
};

int main(int count, char **words) {
  if (count != 4) {
    fputs("usage: slow-server BACKING POINT MICROSECONDS\n", stderr);
    return 2;
  }
  backing = words[1];
  round_trip = atoi(words[3]);
  umask(0);
  /* The kernel's default adds up to 50 microseconds to each wait. */
  prctl(PR_SET_TIMERSLACK, 1);
  /* libfuse's default of 10 threads would let only 10 calls wait at once. */
  char *options[] = {words[0], "-f", "-o", "max_threads=256", words[2]};
  return fuse_main(sizeof options / sizeof *options, options, &operations, NULL);
}

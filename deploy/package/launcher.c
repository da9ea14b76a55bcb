// Starts a program of a bundle with the bundle's loader and libraries. Its children use the system's.
// Linked statically by bundle.py, which defines:
//   LIBRARIES  lib/ez, relative to the launcher's folder
//   PROGRAM    the program, relative to lib/ez
//   IS_GIT     1 if the program has to find git's subcommands beside the launcher
#define _GNU_SOURCE
#include <err.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { kCannotStart = 3 };

static char* joined(const char* folder, const char* name) {
  char* path = NULL;
  if (asprintf(&path, "%s/%s", folder, name) < 0) err(kCannotStart, "asprintf");
  return path;
}

int main(int count, char** arguments) {
  static char folder[PATH_MAX];
  if (readlink("/proc/self/exe", folder, sizeof folder - 1) < 0) err(kCannotStart, "/proc has to be mounted");
  char* name = strrchr(folder, '/');
  if (name == NULL || count < 1) errx(kCannotStart, "started without a name");
  *name++ = '\0';
  if (IS_GIT && setenv("GIT_EXEC_PATH", folder, 1) != 0) err(kCannotStart, "setenv");

  char* libraries = joined(folder, LIBRARIES);
  char* loader = joined(libraries, "ez");
  char* first[] = {loader, "--library-path", libraries, "--argv0", name, joined(libraries, PROGRAM)};
  const size_t rest_bytes = (size_t)count * sizeof *arguments;  // with the closing NULL
  char** command = malloc(sizeof first + rest_bytes);
  if (command == NULL) err(kCannotStart, "malloc");
  memcpy(mempcpy(command, first, sizeof first), arguments + 1, rest_bytes);
  execv(loader, command);
  err(kCannotStart, "the installation is incomplete (link to bin/ez, do not copy it): %s", loader);
}

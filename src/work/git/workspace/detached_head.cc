#include "git/workspace/detached_head.h"

#include <fcntl.h>
#include <unistd.h>
#include "sandbox/files.h"

namespace ez::agents {

Status detach_head(const Git& git, const std::string& git_dir, const std::string& commit,
                   const FileLock* lock) {
  // One that is detached already is a file with an id, and one write replaces that by another.
  const UniqueFd head(::open((git_dir + "/HEAD").c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW));
  const Result<std::string> text = read_all(head.get(), commit.size() + 1);
  if (text.ok() && is_object_id(commit) && is_object_id(text->substr(0, commit.size())) &&
      ::pwrite(head.get(), commit.data(), commit.size(), 0) == std::ssize(commit))
    return {};
  GitCall call;
  call.git_dir = git_dir;
  call.lock = lock;
  call.arguments = {"update-ref", "--no-deref", "HEAD", commit};
  EZ_TRY(git.text(call));
  return {};
}

}  // namespace ez::agents

#include "git/mirror/bundle.h"

#include "git/mirror/bare.h"
#include "git/workspace/spool.h"

namespace ez::agents {

Status write_bundle(const Mirrors& mirrors, const RunRepository& run, const std::string& name, int fd) {
  const RunOrigin& origin = run.origin;
  const Error nothing(Code::WrongState,
                      origin.run + " has merged nothing" + (name.empty() ? "" : " in " + name),
                      "`ez show " + origin.run + "` says what it did.");
  if (origin.head.empty()) return nothing;
  EZ_ASSIGN(const auto parts, mirrors.parts(run, origin.head));
  std::string names;
  for (const RepositoryPart& part : parts) {
    names += " " + part.source.name;
    if (part.source.name != name) continue;
    if (part.head == part.start) return nothing;
    // A run that takes up another begins with merges that a clone does not have either.
    EZ_ASSIGN(std::string known, part.git.text({"rev-list", "-1", "--first-parent", "--invert-grep",
                                                "--grep=^Ez-Run: ", part.start}));
    if (known.empty()) known = part.start;
    EZ_TRY(append_bytes(fd, "# v3 git bundle\n@object-format=" + object_format(known) + "\n-" + known +
                                " start\n" + part.head + " refs/heads/" + origin.branch + "\n\n"));
    return write_pack(part.git, {part.head, "^" + known}, false, fd);
  }
  if (parts.front().source.name.empty())
    return Error(Code::InvalidArgument, origin.run + " has one repository, which has no name");
  return Error(Code::InvalidArgument, "name one of the repositories of " + origin.run + ":" + names);
}

}  // namespace ez::agents

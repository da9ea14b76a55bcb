#include "cli/mirror_folder.h"

#include <unistd.h>

#include "base/random.h"
#include "sandbox/files.h"

namespace ez::cli {

Result<std::string> mirror_folder(Session& session, const Arguments& arguments, const Value& run) {
  const std::string repository(run.string_or("repository", ""));
  if (!config::is_mirrored(repository)) return repository;
  const std::string name_space(run.string_or("namespace", "default"));
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  EZ_ASSIGN(std::string folder, config::repository_folder(data, name_space, repository));
  if (::access((data + "/cluster.json").c_str(), F_OK) != 0) return folder;
  EZ_ASSIGN(const auto api, session.connect(arguments));
  const std::string probe = std::to_string(system_random().next());
  const std::string path = data + "/mirrors/.probe-" + probe;
  EZ_TRY(agents::make_folders(data + "/mirrors"));
  EZ_TRY(agents::write_file(path, ""));
  const auto answer = api->post("/v1/mirrors/sync?namespace=" + name_space,
                                Value::Map{{"repository", repository}, {"probe", probe}});
  ::unlink(path.c_str());
  // An older leader has its mirrors on a shared volume.
  if (!answer.ok() && answer.error().code() != Code::EndpointNotFound) return answer.error();
  if (!answer.ok() || answer->bool_or("probe_found", false)) return folder;
  return Error(Code::WrongState, "only the leader's mirrors count, and " + data + " is not the leader's",
               "Run this on the leader (`ez cluster status`), or get the work into a clone with `ez fetch`.");
}

}  // namespace ez::cli

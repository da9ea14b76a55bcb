#include "git/workspace/object_cache.h"

#include <algorithm>
#include <map>
#include <mutex>

namespace ez::agents {

Result<std::string> text_about_objects(const Git& git, const GitCall& call,
                                       std::initializer_list<std::string_view> objects) {
  static std::mutex mutex;
  static std::map<std::string, std::string> answers;
  static std::size_t bytes = 0;
  if (!std::ranges::all_of(objects, is_object_id)) return git.text(call);
  std::string key = git.common_dir();
  for (const std::string& argument : call.arguments) key.append(1, '\0').append(argument);
  {
    const std::lock_guard lock(mutex);
    if (const auto known = answers.find(key); known != answers.end()) return known->second;
  }
  EZ_ASSIGN(std::string answer, git.text(call));
  const std::size_t size = key.size() + answer.size();
  if (size > kMaxObjectCacheBytes / 2) return answer;
  const std::lock_guard lock(mutex);
  if (bytes + size > kMaxObjectCacheBytes) {
    answers.clear();
    bytes = 0;
  }
  if (answers.emplace(std::move(key), answer).second) bytes += size;
  return answer;
}

Result<std::string> top_entries(const Git& git, const std::string& commit) {
  GitCall call;
  call.arguments = {"ls-tree", "-z", "--full-tree", commit};
  call.max_output_bytes = std::size_t{64} << 20;
  return text_about_objects(git, call, {commit});
}

}  // namespace ez::agents

#include "git/workspace/object_cache.h"
#include "git/workspace/git_lookup.h"

#include <algorithm>
#include <map>
#include <mutex>

namespace ez::agents {

namespace {

class ObjectAnswers {
 public:
  std::optional<std::string> find(const Git& git, const GitCall& call) {
    const std::lock_guard lock(mutex_);
    const auto known = answers_.find(key_of(git, call));
    return known == answers_.end() ? std::nullopt : std::optional(known->second);
  }

  void keep(const Git& git, const GitCall& call, const std::string& answer) {
    std::string key = key_of(git, call);
    const std::size_t size = key.size() + answer.size();
    if (size > kMaxObjectCacheBytes / 2) return;
    const std::lock_guard lock(mutex_);
    if (bytes_ + size > kMaxObjectCacheBytes) {
      answers_.clear();
      bytes_ = 0;
    }
    if (answers_.emplace(std::move(key), answer).second) bytes_ += size;
  }

 private:
  static std::string key_of(const Git& git, const GitCall& call) {
    std::string key = git.common_dir();
    for (const std::string& argument : call.arguments) key.append(1, '\0').append(argument);
    return key + '\0' + call.input;
  }

  std::mutex mutex_;
  std::map<std::string, std::string> answers_;
  std::size_t bytes_ = 0;
};

ObjectAnswers& object_answers() {
  static ObjectAnswers answers;
  return answers;
}

// No other call has this form, since text_about_objects() keeps answers without their last line end.
GitCall blob_call(const std::string& id) {
  GitCall call;
  call.arguments = {"cat-file", "blob", is_object_id(id) ? id + "^{blob}" : id};
  return call;
}

}  // namespace

Result<std::string> text_about_objects(const Git& git, const GitCall& call,
                                       std::initializer_list<std::string_view> objects) {
  if (!std::ranges::all_of(objects, is_object_id)) return git.text(call);
  if (auto known = object_answers().find(git, call)) return std::move(*known);
  EZ_ASSIGN(std::string answer, git.text(call));
  object_answers().keep(git, call, answer);
  return answer;
}

std::optional<std::string> read_blob(const Git& git, const std::string& id, std::size_t max_bytes) {
  GitCall call = blob_call(id);
  if (auto known = object_answers().find(git, call); known && is_object_id(id))
    return known->size() <= max_bytes ? known : std::nullopt;
  call.max_output_bytes = max_bytes;
  auto said = git.run(call);
  if (!said.ok() || said->exit_code != 0 || said->cut) return std::nullopt;
  remember_blob(git, id, said->out);
  return std::move(said->out);
}

void remember_blob(const Git& git, const std::string& id, const std::string& bytes) {
  if (is_object_id(id) && bytes.size() <= kMaxObjectCacheBytes / 64)
    object_answers().keep(git, blob_call(id), bytes);
}

Result<std::string> merge_base_of(const Git& git, const std::string& one, const std::string& other) {
  GitCall call;
  call.arguments = {"merge-base", one, other};
  return text_about_objects(git, call, {one, other});
}

Result<std::string> top_entries(const Git& git, const std::string& commit) {
  GitCall call;
  call.arguments = {"ls-tree", "-z", "--full-tree", tree_ish(git, commit)};
  call.max_output_bytes = std::size_t{64} << 20;
  return text_about_objects(git, call, {commit});
}

}  // namespace ez::agents

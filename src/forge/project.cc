#include "forge/project.h"

#include <algorithm>

namespace ez::forge {

void Checks::add_problem(const std::string& text) {
  constexpr std::size_t kEnoughBytes = 1'000;
  if (problem.size() < kEnoughBytes && problem.find(text) == problem.npos)
    problem += (problem.empty() ? "" : "; ") + text;
}

Status Checks::cannot_read(const std::string& what, const Error& error) {
  if (error.retry()) return error;
  add_problem("ez cannot read " + what + " (" + error.message() + ")");
  return {};
}

RepositoryFacts Project::facts_of(const Value& repository, const std::string& name_key,
                                  const std::string& parent_key) const {
  RepositoryFacts out;
  out.name = repository.string_or(name_key, name_);
  out.url = settings().url + "/" + out.name;
  out.default_branch = text_at(repository, "default_branch");
  if (const std::string parent = text_at(repository, parent_key + "." + name_key); !parent.empty())
    out.parent_url = settings().url + "/" + parent;
  out.archived = repository.bool_or("archived", false);
  return out;
}

Result<std::string> Project::branch_head(const std::string& wanted) {
  EZ_ASSIGN(const Branch found, branch(wanted));
  if (found.name == wanted) return found.head;
  return Error(Code::ForgeNotFound,
               "the branch " + wanted + " of " + name_ + " was renamed to " + found.name);
}

Result<std::string> Project::default_branch() {
  EZ_ASSIGN(const Value repository, call("GET", ""));
  return text_at(repository, "default_branch");
}

Result<Value> Project::call(const std::string& method, const std::string& path, const Value& body) {
  return connection_.call(name_, method, root_ + path, body);
}

Status Project::change(const std::string& method, const std::string& path, Value::Map body) {
  EZ_TRY(call(method, path, std::move(body)));
  return {};
}

Result<Value::List> Project::list(const std::string& path, std::string_view member) {
  return connection_.list(name_, root_ + path, member);
}

Result<Value::List> Project::optional_list(const std::string& feature, const std::string& path,
                                           std::string_view member) {
  constexpr std::chrono::milliseconds kLongestPause = std::chrono::minutes(10);
  Cache& cache = connection_.cache();
  const std::string key = "refused " + feature + " " + name_;
  if (const Value known = cache.get(key); !known.is_null())
    return Error(known.bool_or("absent", false) ? Code::ForgeNotFound : Code::ForgeRefused,
                 text_at(known, "message"));
  auto items = list(path, member);
  if (items.ok()) cache.erase(key + " since");
  if (items.ok() || items.error().retry()) return items;
  // The pause is as long as the refusals have lasted, so a single one hides nothing.
  cache.put(key,
            Value::Map{{"absent", items.error().code() == Code::ForgeNotFound},
                       {"message", items.error().message()}},
            std::min(cache.age(key + " since", std::chrono::hours(1)), kLongestPause));
  return items;
}

bool Project::has_settled(const std::string& subject) {
  return connection_.cache().age("seen " + name_ + " " + subject, std::chrono::days(1)) >=
         std::chrono::seconds(2);
}

Result<std::string> Project::tail(const std::string& path) { return connection_.tail(name_, root_ + path); }

Result<Value> Project::upload(const std::string& path, const std::string& field, const PictureFile& file) {
  return connection_.upload(name_, root_ + path, field, file);
}

std::vector<std::string> Project::link_ends(std::string_view text, std::string_view start) {
  constexpr std::size_t kMostLinks = 100;
  constexpr std::size_t kLongestEnd = 1'000;
  std::vector<std::string> ends;
  for (std::size_t at = text.find(start); at != text.npos && ends.size() < kMostLinks;
       at = text.find(start, at + 1)) {
    const std::string_view rest = text.substr(at + start.size(), kLongestEnd);
    const std::string end(rest.substr(0, rest.find_first_of(" \t\r\n)>\"'?#")));
    if (std::ranges::count(ends, end) == 0) ends.push_back(end);
  }
  return ends;
}

bool Project::is_upload_id(std::string_view text) {
  return text.size() >= 32 && text.size() <= 36 && text.find_first_not_of("0123456789abcdef-") == text.npos;
}

}  // namespace ez::forge

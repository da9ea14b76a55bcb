#include "forge/project.h"

#include <algorithm>

#include "base/split.h"
#include "http/url.h"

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

std::string head_ref(ForgeType type, std::int64_t number) {
  return (type == ForgeType::kGitLab ? "refs/merge-requests/" : "refs/pull/") + std::to_string(number) +
         "/head";
}

Value request_view(const PullRequest& request) {
  return Value::Map{{"number", request.number}, {"url", request.url},       {"title", request.title},
                    {"body", request.body},     {"author", request.author}, {"base", request.base},
                    {"head", request.head},     {"fork", request.from_fork}};
}

std::string Project::file_url(const std::string& commit, const std::string& path, std::int64_t line,
                              std::int64_t end_line) const {
  const bool is_gitlab = settings().type == ForgeType::kGitLab;
  const bool is_gitea = settings().type == ForgeType::kGitea;
  std::string out = url() + (is_gitlab ? "/-/blob/" : is_gitea ? "/src/commit/" : "/blob/") + commit;
  for (const std::string& part : split_between(path, '/')) {
    if (!part.empty() && part != "." && part != "..") out += "/" + http::percent_encode(part);
  }
  // A rendered document has no lines to link to.
  for (const char* ending : {".md", ".markdown", ".mdx", ".rst", ".adoc", ".csv"}) {
    if (line > 0 && path.ends_with(ending)) out += is_gitea ? "?display=source" : "?plain=1";
  }
  if (line > 0) out += "#L" + std::to_string(line);
  if (line > 0 && end_line > line) out += (is_gitlab ? "-" : "-L") + std::to_string(end_line);
  return out;
}

RepositoryFacts Project::facts_of(const Value& repository, const std::string& name_key,
                                  const std::string& parent_key) const {
  RepositoryFacts out;
  out.name = repository.string_or(name_key, name());
  out.url = settings().url + "/" + out.name;
  out.default_branch = text_at(repository, "default_branch");
  if (const std::string parent = text_at(repository, parent_key + "." + name_key); !parent.empty())
    out.parent_url = settings().url + "/" + parent;
  out.archived = repository.bool_or("archived", false);
  const bool is_closed = repository.bool_or("private", true) || repository.bool_or("internal", false);
  out.is_public = repository.string_or("visibility", is_closed ? "" : "public") == "public";
  return out;
}

Result<std::string> Project::branch_head(const std::string& wanted) {
  EZ_ASSIGN(const Branch found, branch(wanted));
  if (found.name == wanted) return found.head;
  return Error(Code::ForgeNotFound,
               "the branch " + wanted + " of " + name() + " was renamed to " + found.name);
}

Result<std::string> Project::default_branch() {
  EZ_ASSIGN(const Value repository, call("GET", ""));
  return text_at(repository, "default_branch");
}

Result<Value> Project::call(const std::string& method, const std::string& path, const Value& body) {
  return connection().call(name(), method, root_ + path, body);
}

Status Project::change(const std::string& method, const std::string& path, Value::Map body) {
  EZ_TRY(call(method, path, std::move(body)));
  return {};
}

Result<Value::List> Project::list(const std::string& path, std::string_view member) {
  return connection().list(name(), root_ + path, member);
}

Result<Value::List> Project::optional_list(const std::string& feature, const std::string& path,
                                           std::string_view member) {
  constexpr std::chrono::milliseconds kLongestPause = std::chrono::minutes(10);
  Cache& cache = connection().cache();
  const std::string key = "refused " + feature + " " + name();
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
  return connection().cache().age("seen " + name() + " " + subject, std::chrono::days(1)) >=
         std::chrono::seconds(2);
}

Result<std::string> Project::tail(const std::string& path) { return connection().tail(name(), root_ + path); }

Result<Value> Project::upload(const std::string& path, const std::string& field, const PictureFile& file) {
  return connection().upload(name(), root_ + path, field, file);
}

}  // namespace ez::forge

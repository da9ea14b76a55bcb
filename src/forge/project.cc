#include "forge/project.h"

#include <algorithm>

namespace ez::forge {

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

#include "cli/server_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>
#include <sstream>

#include "base/json.h"
#include "base/replace_file.h"

namespace ez::cli {
namespace {
constexpr std::size_t kMaxFileBytes = 64 * 1024;

// Tells a directory from its copies, whose server.json names the server of the original.
std::string directory_identity(const std::string& data) {
  struct stat info {};
  if (::stat(data.c_str(), &info) != 0) return "";
  return std::to_string(info.st_dev) + ":" + std::to_string(info.st_ino);
}

}  // namespace

std::string server_file_path(const std::string& data) { return data + "/server.json"; }

std::string process_start(std::int64_t pid) {
  if (pid <= 0) return "";
  std::ifstream file("/proc/" + std::to_string(pid) + "/stat");
  std::string text;
  if (!std::getline(file, text)) return "";
  // Field 2 may hold blanks and brackets; the fields after its last bracket begin with number 3.
  const auto bracket = text.rfind(')');
  if (bracket == std::string::npos) return "";
  std::istringstream fields(text.substr(bracket + 1));
  std::string field;
  for (int number = 3; number <= 22; ++number) {
    if (!(fields >> field)) return "";
    if (number == 3 && (field == "Z" || field == "X")) return "";  // dead, only not yet waited for
  }
  return field;
}

Status write_private_file(const std::string& path, std::string_view text) {
  return replace_file(path, text, 0600, Durability::kUntilCrash);
}

Status write_server_file(const std::string& data, const ServerFile& file) {
  return write_private_file(server_file_path(data),
                            to_json(Value(Value::Map{{"url", Value(file.url)},
                                                     {"pid", Value(file.pid)},
                                                     {"directory", Value(directory_identity(data))},
                                                     {"started", Value(file.started)},
                                                     {"version", Value(file.version)},
                                                     {"shell_key", Value(file.shell_key)},
                                                     {"notice", Value(file.notice)},
                                                     {"background", Value(file.background)}})) +
                                "\n");
}

Result<std::optional<ServerFile>> find_server(const std::string& data) {
  const std::string path = server_file_path(data);
  std::ifstream in(path, std::ios::binary);
  if (!in) {
    if (errno == ENOENT || errno == ENOTDIR) return std::optional<ServerFile>();
    return system_error(Code::IoFailed, Code::IoFailed, "open " + path, errno);
  }
  std::string text(kMaxFileBytes, '\0');
  in.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(in.gcount()));
  const auto json = parse_json(text);
  if (!json.ok())
    return Error(Code::IoFailed, path + " is not a server file: " + json.error().message(),
                 "Remove the file; the next `ez up` writes it again.");
  ServerFile file{std::string(json->string_or("url", "")),     json->int_or("pid", 0),
                  std::string(json->string_or("started", "")), std::string(json->string_or("version", "")),
                  json->bool_or("background", false),          std::string(json->string_or("shell_key", "")),
                  std::string(json->string_or("notice", ""))};
  const std::string here = directory_identity(data);
  if (json->string_or("directory", here) != here) return std::optional<ServerFile>();
  const std::string started = process_start(file.pid);
  if (file.url.empty() || started.empty() || started != file.started) return std::optional<ServerFile>();
  return std::optional<ServerFile>(std::move(file));
}

void remove_server_file(const std::string& data, std::int64_t pid) {
  const auto found = find_server(data);
  if (found.ok() && found->has_value() && (*found)->pid == pid) ::unlink(server_file_path(data).c_str());
}

}  // namespace ez::cli

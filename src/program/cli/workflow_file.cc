#include "cli/workflow_file.h"

#include <algorithm>
#include <cstdlib>
#include <set>

#include "base/input_file.h"
#include "base/sha256.h"
#include "base/tree_file.h"
#include "base/value_members.h"
#include "cli/saved_text.h"
#include "cli/session.h"
#include "cli/text.h"
#include "cli/typed_value.h"
#include "config/repository_source.h"
#include "orchestration/file/advice.h"

namespace ez::cli {
namespace {

namespace fs = std::filesystem;
using orchestration::Diagnostic;
using orchestration::InputType;

constexpr std::uint64_t kMaxValueBytes = 4 * 1024 * 1024;

Result<std::vector<fs::path>> shipped_paths(const fs::path& folder) {
  std::error_code failed;
  if (!fs::is_directory(fs::symlink_status(folder, failed))) {
    return Error(Code::InvalidArgument,
                 "the workflow ships the folder " + folder.string() + ", which is not there");
  }
  std::vector<fs::path> paths;
  std::uint64_t bytes = 0;
  fs::recursive_directory_iterator at(folder, failed), end;
  for (; !failed && at != end; at.increment(failed)) {
    const fs::file_status status = at->symlink_status(failed);
    if (failed || fs::is_directory(status)) continue;
    if (!fs::is_regular_file(status)) {
      return Error(Code::InvalidArgument,
                   at->path().string() + " is not a regular file; a workflow ships only those",
                   "Replace the link by the file itself.");
    }
    bytes += at->file_size(failed);
    paths.push_back(at->path());
    if (paths.size() > orchestration::kMaxFiles || bytes > kMaxShippedBytes) {
      return Error(Code::InvalidArgument, "the folder " + folder.string() + " has more than " +
                                              std::to_string(orchestration::kMaxFiles) + " files or " +
                                              size_text(kMaxShippedBytes));
    }
  }
  if (failed) return Error(Code::IoFailed, "read " + folder.string() + ": " + failed.message());
  std::sort(paths.begin(), paths.end());
  return paths;
}

Result<Value> describe_folder(const fs::path& folder) {
  EZ_ASSIGN(const std::vector<fs::path> paths, shipped_paths(folder));
  Value::List files;
  for (const fs::path& path : paths) {
    EZ_ASSIGN(const std::string bytes,
              read_input_file(path.string(), kMaxShippedBytes, Code::PayloadTooLarge));
    Sha256 hash;
    hash.update(bytes);
    const std::string sha256 = hash.finish_hex();
    std::error_code failed;
    const bool runs = (fs::status(path, failed).permissions() & fs::perms::owner_exec) != fs::perms::none;
    files.push_back(Value(Value::Map{{"path", Value(path.lexically_relative(folder).generic_string())},
                                     {"sha256", Value(sha256)},
                                     {"mode", Value(runs ? 0755 : 0644)}}));
  }
  return Value(std::move(files));
}

Result<Value> input_value(const orchestration::Input& input, const std::string& text,
                          std::ostream& warnings) {
  if (input.type == InputType::kGit) {
    if (config::is_repository_address(text)) return Value(text);
    std::error_code failed;
    const char* home = std::getenv("HOME");
    // Shells leave a ~ in the middle of a word alone.
    const bool at_home = home != nullptr && (text == "~" || text.starts_with("~/"));
    const fs::path path = at_home ? home + text.substr(1) : text;
    const fs::path absolute = fs::weakly_canonical(fs::absolute(path, failed), failed);
    if (failed) return Error(Code::InputInvalid, input.name + ": " + text + ": " + failed.message());
    return Value(absolute.string());
  }
  EZ_ASSIGN(const GivenText given, read_given(text, kMaxValueBytes));
  switch (input.type) {
    case InputType::kList:
    case InputType::kMap: {
      const bool is_list = input.type == InputType::kList;
      const std::string name = "--input " + input.name;
      auto value = is_list && given.of_file ? read_typed_list(given.text, name, warnings)
                                            : read_typed_json(given.text, name, warnings);
      if (value.ok()) return value;
      return Error(Code::InputInvalid,
                   input.name + ": a " + std::string(orchestration::to_text(input.type)) +
                       " is given as JSON: " + value.error().message(),
                   is_list ? "Write --input '" + input.name +
                                 "=[\"a\", \"b\"]', or name a file with one item a line: " + input.name +
                                 "=@items.txt."
                           : "Write --input '" + input.name + "={\"key\": \"value\"}'.");
    }
    case InputType::kString:
      return Value(given.text);
    default:
      return Value(trimmed(given.text));  // the server converts what the workflow declares
  }
}

}  // namespace

Result<WorkflowFile> read_workflow_file(const std::string& path) {
  WorkflowFile file;
  file.path = path;
  std::error_code failed;
  std::string place = path;
  if (path.starts_with('@') && !fs::exists(path, failed)) {
    EZ_ASSIGN(file.example, unpack_example(path.substr(1)));
    place = file.example->path() + "/workflow.yaml";
  } else if (!fs::exists(path, failed)) {
    return Error(Code::IoFailed, "there is no file " + path,
                 "`ez init` writes a first workflow; `ez examples` lists those that come with ez.");
  }
  file.folder = fs::path(place).parent_path().string();
  EZ_ASSIGN(file.source, read_input_file(place, orchestration::kMaxSourceBytes, Code::WorkflowTooLarge));
  // PowerShell writes UTF-16. Other files are sent as they are.
  if (file.source.starts_with("\xFF\xFE") || file.source.starts_with("\xFE\xFF"))
    file.source = as_text(std::move(file.source));
  file.parsed = orchestration::parse_workflow(file.source);
  return file;
}

std::size_t print_mistakes(const WorkflowFile& file, std::ostream& to) {
  for (const Diagnostic& mistake : file.parsed.diagnostics) {
    to << file.path << ":";
    if (mistake.line > 0) to << mistake.line << ":" << mistake.column << ":";
    to << " " << printable(mistake.message) << "\n";
    if (!mistake.hint.empty()) to << "  " << printable(mistake.hint) << "\n";
  }
  return file.parsed.diagnostics.size();
}

Value mistakes_value(const WorkflowFile& file) {
  Value::List out;
  for (const Diagnostic& mistake : file.parsed.diagnostics) {
    out.push_back(Value(Value::Map{{"file", Value(file.path)},
                                   {"line", Value(mistake.line)},
                                   {"column", Value(mistake.column)},
                                   {"code", Value(info(mistake.code).name)},
                                   {"message", Value(mistake.message)},
                                   {"hint", Value(mistake.hint)}}));
  }
  return Value(std::move(out));
}

namespace {

std::vector<orchestration::Advice> advice_of(const WorkflowFile& file) {
  std::vector<orchestration::Advice> all = file.parsed.advice;
  for (orchestration::Advice& advice : orchestration::advice_on(*file.parsed.workflow))
    all.push_back(std::move(advice));
  return all;
}

}  // namespace

void print_warnings(const WorkflowFile& file, std::ostream& to) {
  if (!file.parsed.ok()) return;
  for (const orchestration::Advice& advice : advice_of(file)) {
    to << file.path << ": warning: " << printable(advice.message) << "\n  " << printable(advice.hint) << "\n";
  }
}

Value warnings_value(const WorkflowFile& file) {
  Value::List out;
  if (!file.parsed.ok()) return Value(std::move(out));
  for (const orchestration::Advice& advice : advice_of(file)) {
    out.push_back(Value(Value::Map{
        {"file", Value(file.path)}, {"message", Value(advice.message)}, {"hint", Value(advice.hint)}}));
  }
  return Value(std::move(out));
}

Status check_workflow(const WorkflowFile& file) {
  if (file.parsed.ok()) return {};
  return Error(Code::WorkflowInvalid,
               file.path + " has " + std::to_string(file.parsed.diagnostics.size()) + " mistakes");
}

Result<Value> workflow_content(const WorkflowFile& file) {
  EZ_TRY(check_workflow(file));
  Value body(Value::Map{{"source", Value(file.source)}});
  const std::string& folder = file.parsed.workflow->files;
  if (!folder.empty()) {
    const fs::path relative = fs::path(folder).lexically_normal();
    if (relative.is_absolute() || relative.empty() || *relative.begin() == "..") {
      return Error(Code::InvalidArgument,
                   "files: " + folder + " is not below the folder of the workflow file");
    }
    EZ_TRY(check_found_in(file.folder, fs::path(file.folder) / relative));
    EZ_ASSIGN(Value files, describe_folder(fs::path(file.folder) / relative));
    body.set("files", std::move(files));
  }
  return body;
}

Result<Value> register_workflow(Api& api, const WorkflowFile& file, const std::string& name_space) {
  EZ_ASSIGN(Value body, workflow_content(file));
  EZ_ASSIGN(const std::string place, name_space.empty() ? api.name_space() : name_space);
  if (!place.empty()) body.set("namespace", place);
  const std::string query = place.empty() ? "" : "?namespace=" + encode(place);
  const fs::path folder = fs::path(file.folder) / fs::path(file.parsed.workflow->files).lexically_normal();
  std::set<std::string> sent;
  for (const Value& shipped : list_at(body, "files")) {
    const std::string target = "/v1/artifacts/" + std::string(shipped.string_or("sha256", "")) + query;
    if (sent.insert(target).second)
      EZ_TRY(api.put_file(target, (folder / shipped.string_or("path", "")).string()));
  }
  return api.post("/v1/workflows" + query, body);
}

Result<Value> read_inputs(const orchestration::Workflow& workflow, const std::vector<std::string>& given,
                          std::ostream& warnings) {
  Value inputs(Value::Map{});
  for (const std::string& pair : given) {
    const std::size_t equals = pair.find('=');
    if (equals == std::string::npos || equals == 0) {
      return Error(Code::InvalidArgument, "--input " + pair + ": is not of the form NAME=VALUE");
    }
    const std::string name = pair.substr(0, equals);
    const auto declared = std::find_if(workflow.inputs.begin(), workflow.inputs.end(),
                                       [&](const orchestration::Input& input) { return input.name == name; });
    if (declared == workflow.inputs.end()) {
      std::string names;
      for (const auto& input : workflow.inputs) names += (names.empty() ? "" : ", ") + input.name;
      return Error(Code::InputInvalid, "the workflow " + workflow.name + " has no input " + name,
                   names.empty() ? "It has no inputs at all." : "It has: " + names + ".");
    }
    if (inputs.find(name) != nullptr)
      return Error(Code::InvalidArgument, "--input " + name + " is given twice");
    EZ_ASSIGN(Value value, input_value(*declared, pair.substr(equals + 1), warnings));
    inputs.set(name, std::move(value));
  }
  return inputs;
}

}  // namespace ez::cli

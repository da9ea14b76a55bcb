#include "runners/llm/file_tools.h"

#include <algorithm>
#include <memory>

#include "base/ascii.h"
#include "base/split.h"
#include "runners/llm/patch.h"
#include "runners/llm/pictures.h"
#include "runners/llm/search.h"
#include "runners/llm/text_file.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxLineBytes = 2'000;
constexpr std::size_t kMaxReplacements = 500'000;

// What the tools of one attempt share.
struct Desk {
  TreeFiles files;
  std::uint64_t left_bytes;
  std::string ez_dir;

  // The tree that holds a path, and the path in it. Of /ez, these are the folders that commands may write
  // too.
  [[nodiscard]] std::pair<TreeFiles, std::string_view> locate(std::string_view path) const {
    if (ez_dir.empty() || !(path.starts_with("/ez/out/") || path.starts_with("/ez/artifacts/")))
      return {files, path};
    return {TreeFiles(ez_dir), path.substr(std::string_view("/ez/").size())};
  }
  [[nodiscard]] Result<std::string> read(std::string_view path) const {
    const auto [tree, name] = locate(path);
    return tree.read(name);
  }
  [[nodiscard]] bool exists(std::string_view path) const {
    const auto [tree, name] = locate(path);
    return tree.exists(name);
  }
  [[nodiscard]] Status remove(std::string_view path) const {
    const auto [tree, name] = locate(path);
    return tree.remove(name);
  }
  // Writes, as long as there is room.
  Status write(std::string_view path, const std::string& bytes) {
    if (bytes.size() > left_bytes)
      return Error(Code::DiskLimit, "the file tools have written as much as this attempt may");
    left_bytes -= bytes.size();
    const auto [tree, name] = locate(path);
    return tree.write(name, bytes);
  }
};
using DeskPtr = std::shared_ptr<Desk>;

std::string text_of(const Value& input, std::string_view key) {
  return std::string(input.string_or(key, ""));
}

ToolAnswer image_answer(const std::string& bytes) {
  const Result<PictureInfo> info = check_picture(bytes);
  if (!info.ok())
    return tool_error("the image cannot be shown: " + info.error().message() + "; make a smaller copy");
  return {"an image of " + std::to_string(info->width) + " x " + std::to_string(info->height) + " pixels",
          false,
          std::nullopt,
          {bytes}};
}

ToolAnswer read_file_tool(const Desk& desk, const Value& input) {
  const std::string path = text_of(input, "path");
  const auto text =
      path.starts_with("/ez/") && !desk.ez_dir.empty() ? read_ez_file(desk.ez_dir, path) : desk.read(path);
  if (!text.ok()) return tool_failure(text.error());
  if (picture_info(*text)) return image_answer(*text);
  const TextFile file(*text);
  if (file.is_binary()) return tool_error("the file is binary (" + std::to_string(text->size()) + " bytes)");
  const auto first = static_cast<std::size_t>(std::max<std::int64_t>(1, input.int_or("first_line", 1)));
  const auto most = static_cast<std::size_t>(
      std::clamp<std::int64_t>(input.int_or("lines", kMaxReadLines), 1, kMaxReadLines));
  std::string out;
  std::size_t number = 0;
  std::size_t shown = 0;
  std::string_view rest = file.text();
  while (!rest.empty()) {
    std::string_view line = take_until(rest, '\n');
    if (++number < first) continue;
    if (shown == most || out.size() > kMaxReadBytes) {
      const auto left = static_cast<std::size_t>(std::count(rest.begin(), rest.end(), '\n')) + 1;
      out += "[… " + std::to_string(left) + " more lines; go on with first_line " + std::to_string(number) +
             "]\n";
      break;
    }
    out += std::to_string(number) + "\t";
    out += line.size() > kMaxLineBytes ? shortened(line, kMaxLineBytes) : std::string(line);
    out += '\n';
    ++shown;
  }
  if (file.text().empty()) return {"(the file is empty)", false, std::nullopt};
  if (shown == 0) return tool_error("the file has " + std::to_string(number) + " lines");
  if (const std::string form = file.form(); !form.empty()) out += "[" + form + "; edits keep that]\n";
  return {shortened(out, kMaxReadBytes + kMaxLineBytes + 1'000), false, std::nullopt};
}

// Where `wanted` would fit but for its white space, so that the model need not read the file again.
std::string near_miss(std::string_view text, std::string_view wanted) {
  const auto lines = split_ended<std::string_view>(text, '\n');
  const auto parts = split_between<std::string_view>(strip(wanted), '\n');
  const auto same = [](std::string_view a, std::string_view b) { return strip(a) == strip(b); };
  const auto at = parts.size() > 100
                      ? lines.end()
                      : std::search(lines.begin(), lines.end(), parts.begin(), parts.end(), same);
  if (at == lines.end()) return "read the file again (blanks and tabs count, line numbers do not)";
  return "line " + std::to_string(at - lines.begin() + 1) + " has it with other white space:\n" +
         shortened(join_texts({at, at + std::ssize(parts)}, "\n"), kMaxLineBytes);
}

ToolAnswer edit_file_tool(Desk& desk, const Value& input) {
  const std::string path = text_of(input, "path");
  const std::string old_text = text_of(input, "old_text");
  const std::string new_text = text_of(input, "new_text");
  if (old_text.empty()) return tool_error("old_text is empty; use write_file for a new file");
  if (old_text == new_text) return tool_error("old_text and new_text are the same");
  const auto text = desk.read(path);
  if (!text.ok()) return tool_failure(text.error());
  const TextFile file(*text, TextFile::is_literal(old_text));
  const std::string& old = file.text();
  const bool all = input.bool_or("all", false);
  std::vector<TextEdit> edits;
  for (auto at = old.find(old_text); at != old.npos; at = old.find(old_text, at + old_text.size())) {
    if (edits.size() == kMaxReplacements) return tool_error("old_text is in " + path + " too many times");
    edits.push_back({at, old_text.size(), {}});
  }
  const std::size_t found = edits.size();
  if (found == 0) return tool_error("old_text is not in " + path + "; " + near_miss(old, old_text));
  // Two places may overlap.
  if (!all && old.find(old_text, edits[0].offset + 1) != old.npos) {
    return tool_error("old_text is in " + path + " " + std::to_string(std::max<std::size_t>(2, found)) +
                      " times; give more of the text around it, or set all");
  }
  if (found * new_text.size() > kMaxToolFileBytes) return tool_error("the file would become too large");
  for (TextEdit& edit : edits) edit.text = new_text;
  const auto bytes = file.edited(edits);
  if (!bytes.ok()) return tool_failure(bytes.error());
  if (Status wrote = desk.write(path, *bytes); !wrote.ok()) return tool_failure(wrote.error());
  return {"replaced " + std::to_string(found) + (found == 1 ? " place in " : " places in ") + path, false,
          std::nullopt};
}

ToolAnswer write_file_tool(Desk& desk, const Value& input) {
  const std::string path = text_of(input, "path");
  const std::string content = text_of(input, "content");
  const bool there = desk.exists(path);
  const auto old = desk.read(path);
  const TextFile file(old.ok() ? std::string_view(*old) : "");
  const auto bytes = file.edited({{0, file.text().size(), content}});
  if (!bytes.ok()) return tool_failure(bytes.error());
  if (Status wrote = desk.write(path, *bytes); !wrote.ok()) return tool_failure(wrote.error());
  const std::string kept =
      file.form().empty() ? "" : " (still " + file.form() + "; a command can convert it)";
  return {(there ? "replaced " : "created ") + path + ", " + std::to_string(bytes->size()) + " bytes" + kept,
          false, std::nullopt};
}

// All files are read and all hunks fitted before the first file is written.
ToolAnswer apply_patch_tool(Desk& desk, const Value& input) {
  auto parsed = parse_patch(text_of(input, "patch"));
  if (!parsed.ok()) return tool_failure(parsed.error());
  struct Change {
    std::string path;
    std::optional<std::string> text;  // none: removed
  };
  std::vector<Change> changes;
  for (const FilePatch& file : *parsed) {
    const std::string& path = file.new_path.empty() ? file.old_path : file.new_path;
    const auto same = [&](const Change& other) { return other.path == path; };
    if (std::any_of(changes.begin(), changes.end(), same))
      return tool_error("the patch names " + path + " twice; nothing was changed");
    std::string old;
    if (file.old_path.empty()) {
      if (desk.exists(path))
        return tool_error(path + " is there already, the patch would create it; nothing was changed");
      if (auto clean = TreeFiles::clean(desk.locate(path).second); !clean.ok())
        return tool_failure(clean.error());
    } else {
      auto text = desk.read(file.old_path);
      if (!text.ok()) return tool_failure(text.error());
      old = std::move(*text);
    }
    auto text = apply_hunks(old, file.hunks);
    if (!text.ok()) return tool_error(path + ": " + text.error().message() + "; nothing was changed");
    if (file.new_path.empty()) {
      if (!TextFile(*text).text().empty() && !file.hunks.empty())
        return tool_error(path + " would be removed, but the patch leaves text in it; nothing was changed");
      changes.push_back({path, std::nullopt});
    } else {
      changes.push_back({path, std::move(*text)});
    }
  }
  std::string done;
  for (const Change& change : changes) {
    const Status status = change.text ? desk.write(change.path, *change.text) : desk.remove(change.path);
    if (!status.ok()) {
      ToolAnswer answer = tool_failure(status.error());
      if (!done.empty()) answer.text += "; changed before that:" + done;
      return answer;
    }
    done += (change.text ? "\nchanged " : "\nremoved ") + change.path;
  }
  return {"patched:" + done, false, std::nullopt};
}

}  // namespace

Status add_file_tools(ToolBox& box, TreeFiles files, const FileToolLimits& limits,
                      std::function<bool()> cancelled, std::string ez_dir) {
  const DeskPtr desk =
      std::make_shared<Desk>(Desk{std::move(files), limits.max_written_bytes, std::move(ez_dir)});
  const ToolMember path{"path", "string", ""};
  const ToolMember folder{"folder", "string", "", false};
  const ToolMember glob{"glob", "string", "", false};
  EZ_TRY(box.add("read_file", "Reads a text file or an image.",
                 object_schema({path, {"first_line", "integer", "", false}, {"lines", "integer", "", false}}),
                 [desk](const Value& input) { return read_file_tool(*desk, input); }));
  EZ_TRY(box.add("list_files", "Lists files that git does not ignore.", object_schema({folder, glob}),
                 [desk](const Value& input) {
                   return list_tree(desk->files, text_of(input, "folder"), text_of(input, "glob"));
                 }));
  EZ_TRY(box.add("search", "Finds lines by regular expression (RE2).",
                 object_schema({{"pattern", "string", ""},
                                folder,
                                glob,
                                {"ignore_case", "boolean", "", false},
                                {"context", "integer", "", false}}),
                 [desk, cancelled = std::move(cancelled)](const Value& input) {
                   return search_tree(
                       desk->files,
                       {text_of(input, "pattern"), text_of(input, "folder"), text_of(input, "glob"),
                        input.bool_or("ignore_case", false), input.int_or("context", -1)},
                       cancelled);
                 }));
  EZ_TRY(box.add(
      "edit_file", "Replaces exact text, which must be unique unless `all`.",
      object_schema(
          {path, {"old_text", "string", ""}, {"new_text", "string", ""}, {"all", "boolean", "", false}}),
      [desk](const Value& input) { return edit_file_tool(*desk, input); }));
  EZ_TRY(box.add("apply_patch", "Applies a unified diff, all or nothing.",
                 object_schema({{"patch", "string", ""}}),
                 [desk](const Value& input) { return apply_patch_tool(*desk, input); }));
  return box.add("write_file", "Writes a whole file, and its folders.",
                 object_schema({path, {"content", "string", ""}}),
                 [desk](const Value& input) { return write_file_tool(*desk, input); });
}

}  // namespace ez::agents

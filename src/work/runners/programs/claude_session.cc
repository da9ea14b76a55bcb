#include "runners/programs/claude_session.h"

#include <algorithm>
#include <set>

#include "base/json.h"
#include "runners/conversation/session_files.h"
#include "runners/llm/transcript.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxClaudeFiles = 10'000;

struct PrintedLife {
  std::string prompt;
  std::string start_id;
  Value::List messages;  // events of the main conversation
};

PrintedLife last_printed_life(const std::string& transcript) {
  PrintedLife life;
  read_transcript(transcript, [&](std::string_view type, const Value& line) {
    if (type == "start") life = {std::string(line.string_or("prompt", "")), {}, {}};
    const Value* event = line.find("event");
    if (event == nullptr || event->string_or("uuid", "").empty()) return;
    const std::string_view kind = event->string_or("type", "");
    if (event->string_or("subtype", "") == "init") life.start_id = event->string_or("uuid", "");
    if ((kind == "user" || kind == "assistant") && event->string_or("parent_tool_use_id", "").empty())
      life.messages.push_back(*event);
  });
  return life;
}

class ClaudeSessionFile {
 public:
  explicit ClaudeSessionFile(std::string_view rest) {
    for (std::size_t end = rest.find('\n'); end != std::string_view::npos; end = rest.find('\n')) {
      take(rest.substr(0, end + 1));
      rest.remove_prefix(end + 1);
    }
  }

  void complete(const PrintedLife& life) {
    const auto written = [this](const Value& event) { return ids_.contains(event.string_or("uuid", "")); };
    auto next = std::find_if(life.messages.rbegin(), life.messages.rend(), written).base();
    if (next == life.messages.begin() && prompt_ != life.prompt && !life.start_id.empty()) {
      add(Value::Map{{"type", "user"},
                     {"uuid", life.start_id},
                     {"timestamp", next->string_or("timestamp", "")},
                     {"message", Value::Map{{"role", "user"}, {"content", life.prompt}}}});
    }
    for (; next != life.messages.end(); ++next) add(*next);
  }

  [[nodiscard]] bool has_messages() const { return !ids_.empty(); }
  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  void take(std::string_view text) {
    const auto line = parse_json(text, JsonLimits{kMaxSessionBytes, 64, 1'000'000});
    if (line.ok() && line->string_or("type", "") == "last-prompt") return;
    text_ += text;
    if (!line.ok() || line->find("parentUuid") == nullptr || line->bool_or("isSidechain", false)) return;
    ids_.emplace(line->string_or("uuid", ""));
    if (const Value* message = line->find("message")) prompt_ = message->string_or("content", "");
    leaf_ = *line;
  }

  void add(const Value& event) {
    Value line(Value::Map{{"parentUuid", leaf_.string_or("uuid", "")}, {"isSidechain", false}});
    for (const char* key : {"sessionId", "cwd", "version", "userType", "entrypoint", "timestamp"}) {
      if (const Value* same = leaf_.find(key)) line.set(key, *same);
    }
    for (const char* key : {"type", "uuid", "timestamp", "message"}) {
      if (const Value* own = event.find(key)) line.set(key, *own);
    }
    take(to_json(line) + "\n");
  }

  std::string text_;
  std::set<std::string, std::less<>> ids_;
  std::string prompt_;  // when that is its last message
  Value leaf_;
};

}  // namespace

Result<bool> complete_claude_session(const std::string& folder, const std::string& transcript) {
  const PrintedLife life = last_printed_life(transcript);
  const std::string id(life.messages.empty() ? "" : life.messages.back().string_or("session_id", ""));
  bool found = false;
  const FileList all = list_files(folder, kMaxClaudeFiles);
  for (const std::string& name : all.files) {
    if (!name.ends_with(".jsonl") || std::count(name.begin(), name.end(), '/') != 1) continue;
    EZ_ASSIGN(const UniqueFd opened, open_beneath(folder, name));
    EZ_ASSIGN(const std::string before, read_all(opened.get(), kMaxSessionBytes));
    ClaudeSessionFile file(before);
    if (!file.has_messages()) continue;
    found = true;
    if (!id.empty() && !name.ends_with("/" + id + ".jsonl")) continue;
    if (!id.empty()) file.complete(life);
    if (file.text() != before) EZ_TRY(write_file(folder + "/" + name, file.text(), 0600));
  }
  return found;
}

}  // namespace ez::agents

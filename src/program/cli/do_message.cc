#include "cli/do_message.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <set>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/picture.h"
#include "base/sha256.h"
#include "base/shortened.h"
#include "cli/do_input.h"
#include "cli/do_mentions.h"
#include "cli/keyboard.h"
#include "cli/session.h"
#include "cli/text.h"
#include "sandbox/files.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxAttachments = 20;
constexpr std::size_t kMaxAttachmentBytes = 16 << 20;
constexpr std::size_t kMaxExcerptBytes = 16'000;   // of one attachment in a prompt
constexpr std::size_t kExcerptRoomBytes = 40'000;  // of all sentences with their excerpts
constexpr const char* kStandardInput = "standard input";

Result<std::string> read_attached(int fd, const std::string& source) {
  std::string bytes;
  std::array<char, 64 * 1024> piece{};
  while (bytes.size() <= kMaxAttachmentBytes) {
    const ssize_t got = ::read(fd, piece.data(), piece.size());
    if (got == 0) return bytes;
    if (got > 0) bytes.append(piece.data(), static_cast<std::size_t>(got));
    if (got < 0 && errno != EINTR) return system_error(Code::IoFailed, Code::DiskFull, source, errno);
  }
  return Error(Code::PayloadTooLarge, source + " has more than " + size_text(kMaxAttachmentBytes),
               "Pass the part that matters: tail -n 2000 FILE | ez do 'SENTENCE' -");
}

bool is_single_word(const std::string& text) {
  return std::ranges::all_of(text, [](unsigned char c) { return c > ' ' && c < 0x80; });
}

// Input that nobody asked for is neither saved nor sent to another machine.
bool may_copy_input(const Arguments& given) {
  const auto server = Session::endpoint(given);
  return !given.has("save") &&
         (!server.ok() || (!given.has("server") && server->url.starts_with("http://127.0.0.1:")));
}

class MessageReader {
 public:
  MessageReader(const std::string& top, std::ostream& notes) : top_(top), notes_(notes) {}

  Result<DoMessage> read(const Arguments& given) {
    const std::vector<std::string> operands = given.all("SENTENCE");
    for (const std::string& operand : operands) {
      if (operand != "-") EZ_TRY(take_operand(std::string(strip(operand))));
    }
    if (out_.changes.size() > 1 &&
        std::ranges::any_of(out_.changes, is_single_word, &jobs::Change::sentence)) {
      return Error(Code::InvalidArgument,
                   "each argument is a task of its own, and one of these is a single word",
                   "Put the sentence in quotes: ez do 'Totals are rounded twice; fix that'");
    }
    const bool asks_for_input = std::ranges::count(operands, "-") > 0;
    if (asks_for_input) EZ_TRY(take_input());
    if (out_.changes.empty()) EZ_TRY(take_text_as_sentence());
    add_excerpts();
    if (!given.has("json")) list_attachments();
    if (!asks_for_input) offer_unread_input(may_copy_input(given));
    EZ_TRY(jobs::check_size(out_.changes));
    return std::move(out_);
  }

 private:
  // Empty: there is no such file. A pipe counts only for `@<(COMMAND)`.
  [[nodiscard]] std::string locate(const std::string& path) const {
    namespace fs = std::filesystem;
    const char* home = std::getenv("HOME");
    const fs::path named = path.starts_with("~/") && home != nullptr ? home + path.substr(1) : path;
    for (const fs::path& place : {named, top_ / named}) {
      std::error_code failed;
      if (fs::is_regular_file(place, failed) || (path.starts_with("/dev/fd/") && fs::is_fifo(place, failed)))
        return place;
    }
    return "";
  }

  Status attach(jobs::Attachment attachment, std::set<std::size_t>& to) {
    const auto known = std::ranges::find(out_.attachments, attachment.name, &jobs::Attachment::name);
    to.insert(static_cast<std::size_t>(known - out_.attachments.begin()));
    if (known != out_.attachments.end()) return {};
    if (out_.attachments.size() == kMaxAttachments)
      return Error(Code::InvalidArgument,
                   "at most " + std::to_string(kMaxAttachments) + " files can be attached",
                   "Name committed files without the @: the agent has them.");
    if (const auto image = check_picture(attachment.bytes); !image.ok() && picture_info(attachment.bytes)) {
      notes_ << "The built-in agent cannot see " << printable(attachment.source) << ": "
             << image.error().message() << ". Crop it, or save it as a smaller JPEG.\n";
    }
    out_.attachments.push_back(std::move(attachment));
    return {};
  }

  Status attach_file(const std::string& path, std::set<std::size_t>& to) {
    const UniqueFd file(::open(locate(path).c_str(), O_RDONLY | O_CLOEXEC));
    if (!file.valid()) return system_error(Code::IoFailed, Code::DiskFull, path, errno);
    EZ_ASSIGN(std::string bytes, read_attached(file.get(), path));
    return attach(jobs::make_attachment(path, path.substr(path.rfind('/') + 1), std::move(bytes)), to);
  }

  Status take_operand(const std::string& text) {
    if (text.empty()) return Error(Code::InvalidArgument, "a sentence is empty");
    const bool is_marked = text.starts_with('@');
    const std::string path = text.substr(is_marked ? 1 : 0);
    if ((is_marked || has_image_extension(path)) && !locate(path).empty()) return attach_file(path, of_all_);
    if (is_marked && (is_single_word(text) || (has_image_extension(text) && !out_.changes.empty())))
      return Error(Code::InvalidArgument, "there is no file " + printable(path),
                   "An argument that begins with @ names a file to attach.");
    out_.changes.emplace_back().sentence = text;
    std::set<std::size_t>& own = of_sentence_.emplace_back();
    const Mentions found =
        find_mentions(text, [this](const std::string& name) { return !locate(name).empty(); });
    for (const std::string& name : found.files) EZ_TRY(attach_file(name, own));
    for (const std::string& name : found.missing)
      notes_ << "@" << printable(name) << " is no file here, so the agent gets only its name.\n";
    return {};
  }

  Status take_input() {
    if (::isatty(STDIN_FILENO) != 0) notes_ << "Paste or type the text, then press Ctrl-D." << std::endl;
    EZ_ASSIGN(std::string bytes, read_attached(STDIN_FILENO, kStandardInput));
    use_terminal_as_input();
    if (strip(bytes).empty()) {
      return Error(Code::InvalidArgument, "standard input is empty",
                   "Error messages usually go to standard error: COMMAND 2>&1 | ez do 'SENTENCE' -");
    }
    return attach(jobs::make_attachment(kStandardInput, "stdin", std::move(bytes)), of_all_);
  }

  // `ez do -` and `ez do @task.md`. What that text mentions is not attached: others may have written it.
  Status take_text_as_sentence() {
    for (const std::size_t index : of_all_) {
      const std::optional<std::string> text = jobs::attached_text(out_.attachments[index]);
      if (!text || strip(*text).empty()) continue;
      out_.changes.emplace_back().sentence = strip(shortened(*text, text->size()));
      of_sentence_.emplace_back();
      out_.attachments.erase(out_.attachments.begin() + static_cast<std::ptrdiff_t>(index));
      of_all_.erase(out_.attachments.size());  // it lists them all
      return {};
    }
    return Error(Code::InvalidArgument, "a sentence is missing",
                 "Say what is to be done: ez do 'Fix this layout' @shot.png");
  }

  void add_excerpts() {
    std::size_t room = kExcerptRoomBytes, uses = 0;
    for (std::size_t i = 0; i < out_.changes.size(); ++i) {
      of_sentence_[i].insert(of_all_.begin(), of_all_.end());
      uses += of_sentence_[i].size();
      room -= std::min(room, out_.changes[i].sentence.size());
    }
    room = std::min(kMaxExcerptBytes, room / std::max<std::size_t>(uses, 1));
    for (std::size_t i = 0; i < out_.changes.size(); ++i) {
      for (const std::size_t index : of_sentence_[i])
        out_.changes[i].sentence += "\n\n" + jobs::attachment_prompt(out_.attachments[index], room);
    }
  }

  // Only as a file: the rest of a loop's list must not become a part of the task.
  void offer_unread_input(bool may_copy) {
    UnreadInput input = peek_at_input(STDIN_FILENO);
    if (!input.is_piped) return;
    if (!may_copy || strip(input.copy).empty() || out_.attachments.size() == kMaxAttachments) {
      notes_ << "Standard input is not read. To give it to the agent, add a dash: ez do 'SENTENCE' -\n";
      return;
    }
    notes_ << "The agent can open a copy of the piped text (`< /dev/null` prevents that).\n"
              "To make it a part of the request, add a dash: ez do 'SENTENCE' -\n";
    const jobs::Attachment& copy =
        out_.attachments.emplace_back(jobs::make_attachment(kStandardInput, "stdin", std::move(input.copy)));
    for (jobs::Change& change : out_.changes) change.sentence += "\n\n" + jobs::unread_input_prompt(copy);
  }

  void list_attachments() {
    for (const jobs::Attachment& each : out_.attachments)
      notes_ << "attached " << printable(each.source) << " (" << size_text(each.bytes.size()) << ")\n";
  }

  const std::string& top_;
  std::ostream& notes_;
  DoMessage out_;
  std::set<std::size_t> of_all_;  // these two: places in `out_.attachments`
  std::vector<std::set<std::size_t>> of_sentence_;
};

}  // namespace

Result<DoMessage> read_do_message(const Arguments& given, const std::string& top, std::ostream& notes) {
  return MessageReader(top, notes).read(given);
}

Status write_attachments(const DoMessage& message, const std::string& folder) {
  if (folder.empty()) return Error(Code::IoFailed, "there is no temporary folder");
  EZ_TRY(agents::make_folders(folder));
  for (const jobs::Attachment& each : message.attachments)
    EZ_TRY(agents::write_file(folder + "/" + each.name, each.bytes));
  return {};
}

Result<Value::List> upload_attachments(Api& api, const DoMessage& message) {
  Value::List files;
  if (message.attachments.empty()) return files;
  const agents::TemporaryFolder folder("attached");
  EZ_TRY(write_attachments(message, folder.path()));
  for (const jobs::Attachment& each : message.attachments) {
    const std::string sha256 = sha256_hex(each.bytes);
    EZ_TRY(api.put_file("/v1/artifacts/" + sha256, folder.path() + "/" + each.name));
    files.emplace_back(Value::Map{{"name", each.name}, {"sha256", sha256}});
  }
  return files;
}

}  // namespace ez::cli

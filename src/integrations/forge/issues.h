// IssueSource: the issues of a repository, or the tickets of a tracker's project. The port behind which
// forges and trackers look alike.
//
// Cheap to make; it keeps a shared Connection alive, and any other must outlive it. Calls block, with the
// errors of connection.h.
#pragma once

#include <memory>

#include "forge/connection.h"

namespace ez::forge {

class Tracker;

// Around the last line of each comment of ez, by which it knows what it has said.
inline constexpr std::string_view kMarkStart = "<!-- ez:";
inline constexpr std::string_view kMarkEnd = " -->";
// The author does not tell: with a personal token, ez and a person write under one login.
[[nodiscard]] bool ends_with_mark(std::string_view text);

struct Person {
  std::string login;
  std::string id;
  bool is_bot = false;
  std::string name{};  // at a tracker, whose logins are not for reading

  [[nodiscard]] const std::string& shown() const { return name.empty() ? login : name; }
};

struct Comment {
  std::string id;  // unique within its request
  Person author;
  std::string text;
  bool asks_for_change = false;  // it stands at a line, or in a review that requests changes
  bool is_open_reply = false;    // submitted, in a thread that is not known to be resolved
  std::string thread;            // where an answer goes; empty: below the request
  std::string path;
  std::string line;          // the last one of a range
  std::string start_line{};  // empty for a single line
  std::string hunk{};        // the diff that ends at `line`; GitLab gives none
  bool on_old_side = false;  // the lines are those before the change
  bool outdated = false;     // the lines are those of an earlier commit
  bool resolved = false;
  std::int64_t created_ms = 0;
};

struct Issue {
  std::int64_t number = 0;
  std::string url;
  Person author;
  std::string title;
  std::string body;
  Value::List labels;
  std::int64_t updated_ms = 0;
  bool open = true;
  std::vector<std::string> assignees{};
  std::int64_t comments = 0;
  std::string key{};  // "ENG-12"; this and the next three only at a tracker
  std::string state{};
  bool moved = false;       // to another project, where it has that key and number
  bool restricted = false;  // it has a security level, so its text must reach no agent
};

// A file that somebody has put on the forge.
struct Upload {
  std::string name;  // by which the text of the issue refers to it
  std::string url;   // for Connection::download()
};

// Open issues with a label, those of an assignee, or tickets in a state. One of the three is set.
struct IssueFilter {
  std::string label;
  std::string assignee;
  std::string state{};
};

struct IssueEvent {
  std::int64_t id = 0;  // 0: there is none
  Person actor;
  std::int64_t at_ms = 0;
  bool restricted = false;  // the ticket is so now; a list may lag
};

[[nodiscard]] bool passes_filter(const Issue& issue, const IssueFilter& filter);

class IssueSource {
 public:
  virtual ~IssueSource() = default;

  [[nodiscard]] Connection& connection() const { return connection_; }
  [[nodiscard]] const ForgeSettings& settings() const { return connection_.settings(); }
  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] std::string url() const { return project_url(settings(), name_); }
  // Null at a forge.
  [[nodiscard]] virtual Tracker* tracker() { return nullptr; }

  [[nodiscard]] virtual Result<bool> may_write(const Person& person) = 0;
  [[nodiscard]] virtual Result<std::vector<Issue>> issues(const IssueFilter& filter) = 0;
  [[nodiscard]] virtual Result<Issue> issue(std::int64_t number) = 0;
  // The last time that the issue got that label, assignee or state.
  [[nodiscard]] virtual Result<IssueEvent> issue_event(std::int64_t number, const IssueFilter& filter) = 0;
  // Those of its description, each once.
  [[nodiscard]] virtual Result<std::vector<Upload>> issue_uploads(const Issue& issue) = 0;
  // As Connection::download().
  [[nodiscard]] virtual Result<std::string> download(const Upload& file, std::size_t max_bytes) {
    return connection_.download(name_, file.url, max_bytes);
  }
  // The oldest first.
  [[nodiscard]] virtual Result<std::vector<Comment>> issue_comments(std::int64_t number) = 0;
  [[nodiscard]] virtual Status comment_on_issue(std::int64_t number, const std::string& text) = 0;

 protected:
  IssueSource(Connection& connection, std::string name)
      : connection_(connection), shared_(connection.weak_from_this().lock()), name_(std::move(name)) {}

  // What follows `start` in the text, up to the end of a link: each once, at most 100.
  [[nodiscard]] static std::vector<std::string> link_ends(std::string_view text, std::string_view start);
  [[nodiscard]] static bool is_upload_id(std::string_view text);  // hexadecimal digits and dashes

 private:
  Connection& connection_;
  const std::shared_ptr<Connection> shared_;  // its forge can be replaced while this is in use
  const std::string name_;
};

}  // namespace ez::forge

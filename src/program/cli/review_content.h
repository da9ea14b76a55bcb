// The answer of GET /runs/{run}/review as values. All its texts are untrusted.
#pragma once

#include <functional>
#include <set>

#include "cli/job_rows.h"
#include "verdict/verdict.h"

namespace ez::cli {

struct ReviewFile {
  std::string path, old_path, status, group, blob, task;
  bool folded = false, binary = false;
  std::int64_t added = 0, removed = 0;
  std::optional<std::string> patch;  // none: too large to come along

  // Differs once the file has changed.
  [[nodiscard]] std::string version() const { return blob + " " + path; }
};

struct ReviewContent {
  std::string run, title, state, kind, summary, review_summary, base, head;
  JobRow job;  // of a run that is no job, only `id` and `run`
  std::string heading;
  std::vector<std::string> brief;
  std::vector<std::string> messages;  // each behind who said it
  verdict::Verdict verdict;           // without its findings
  bool applied = false;
  std::int64_t added = 0, removed = 0, more_files = 0;
  std::vector<std::string> waiting, authors, actions, finding_actions;
  std::set<std::string> dismissed;  // keys of findings
  std::vector<verdict::Finding> findings;
  std::vector<ReviewFile> files;
  std::optional<std::vector<ReviewFile>> news;  // what differs from the person's last look
  std::function<std::optional<std::string>(const std::string& path)> load_patch;  // may be empty

  [[nodiscard]] bool offers(std::string_view action) const;
  // "fix" or "dismiss".
  [[nodiscard]] bool offers(std::string_view action, const verdict::Finding& finding) const;
  // Those of `waiting` that an agent can take back, unlike an approval.
  [[nodiscard]] std::vector<std::string> held_work() const;
  // By its present or former path; that task's version where there are several. May be null.
  [[nodiscard]] const ReviewFile* find(const std::string& path, const std::string& task) const;
};

[[nodiscard]] ReviewContent read_review(const Value& view);

}  // namespace ez::cli

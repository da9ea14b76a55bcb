#include "storage/review_comments.h"

#include <algorithm>

#include "base/json.h"
#include "base/value_members.h"
#include "security/crypto/private_file.h"
#include "security/crypto/sealed_stream.h"
#include "storage/files.h"
#include "storage/history_rows.h"

namespace ez::storage {
namespace {

constexpr char kCommentSchema[] = R"sql(
  CREATE TABLE comments(
    id INTEGER PRIMARY KEY AUTOINCREMENT, run INTEGER NOT NULL, run_created_ms INTEGER NOT NULL,
    body BLOB NOT NULL) STRICT;
  CREATE INDEX comments_by_run ON comments(run);
)sql";
// New comments stop at 32 MiB, and marking old ones at 48 MiB: a cluster replicates files up to 64 MiB.
constexpr std::int64_t kMaxCommentPages = 8'192;
constexpr char kCommentPragmas[] = "PRAGMA max_page_count=12288; PRAGMA secure_delete=ON";

std::string comment_context(RunId run) { return "comments/" + to_text(run); }
bool is_unsent(const Value& comment) { return member_at(comment, "sent").is_null(); }

bool repeats_comment(const Value& comment, const Value& earlier) {
  constexpr std::string_view kCompared[] = {"author", "task", "path", "line", "text"};
  return is_unsent(earlier) && std::ranges::all_of(kCompared, [&](std::string_view key) {
           return member_at(comment, key) == member_at(earlier, key);
         });
}

}  // namespace

Result<bool> ReviewComments::open(bool create) {
  if (database_) return true;
  if (!create && security::is_absent(path_)) return false;
  EZ_ASSIGN(auto database, Database::open(path_, Database::Mode::kReadWrite, Code::IoFailed));
  EZ_TRY(database->ensure_schema(1, kCommentSchema));
  EZ_TRY(database->execute(kCommentPragmas));
  EZ_TRY(sync_folder(path_.substr(0, path_.rfind('/'))));
  database_ = std::move(database);
  return true;
}

Result<Value::List> ReviewComments::read(CommentedRun run) {
  Value::List comments;
  EZ_ASSIGN(const bool exists, open(false));
  if (!exists) return comments;
  EZ_ASSIGN(Statement select,
            database_->prepare("SELECT id, body FROM comments WHERE run=? AND run_created_ms=? ORDER BY id"));
  select.bind(1, to_sql(run.id.value)).bind(2, run.created_ms);
  for (;;) {
    EZ_ASSIGN(const bool row, select.step());
    if (!row) return comments;
    std::string body(select.blob(1));
    if (security::Keyring::version_of(body)) {
      if (keys_ == nullptr) return security::keys_missing(path_);
      EZ_ASSIGN(body, keys_->unseal(body, comment_context(run.id)));
    }
    const auto comment = parse_json(body);
    if (!comment.ok() || !comment->is_map()) return Error(Code::IoFailed, path_ + " has a damaged comment");
    comments.emplace_back(*comment).set("id", select.integer(0));
  }
}

Result<std::int64_t> ReviewComments::write(CommentedRun run, const Value& comment) {
  std::string body = to_json(comment);
  if (keys_ != nullptr) body = keys_->seal(body, comment_context(run.id));
  EZ_ASSIGN(Statement insert,
            database_->prepare("INSERT OR REPLACE INTO comments VALUES(nullif(?,0),?,?,?) RETURNING id"));
  insert.bind(1, comment.int_or("id", 0)).bind(2, to_sql(run.id.value)).bind(3, run.created_ms);
  EZ_TRY(insert.bind_blob(4, body).step());
  const std::int64_t id = insert.integer(0);
  EZ_TRY(insert.run());
  return id;
}

Status ReviewComments::check_room() {
  EZ_ASSIGN(Statement used, database_->prepare("SELECT page_count - freelist_count "
                                               "FROM pragma_page_count, pragma_freelist_count"));
  EZ_TRY(used.step());
  if (used.integer(0) < kMaxCommentPages) return {};
  return Error(Code::DiskFull, "the comments of all runs have reached their limit of 32 MiB",
               "Delete comments, or let retention remove old runs.");
}

Result<Value::List> ReviewComments::list(CommentedRun run) {
  const std::lock_guard lock(mutex_);
  return read(run);
}

Result<Value> ReviewComments::add(CommentedRun run, Value comment) {
  const std::lock_guard lock(mutex_);
  EZ_TRY(open(true));
  EZ_ASSIGN(const Value::List earlier, read(run));
  const auto same =
      std::ranges::find_if(earlier, [&](const Value& one) { return repeats_comment(comment, one); });
  if (same != earlier.end()) {
    comment = *same;  // written again, because the cluster may not have confirmed the first write
  } else if (earlier.size() >= kMaxCommentsOfRun) {
    return Error(
        Code::WrongState,
        to_text(run.id) + " has reached its limit of " + std::to_string(kMaxCommentsOfRun) + " comments",
        "Delete one first.");
  } else {
    EZ_TRY(check_room());
  }
  EZ_ASSIGN(Transaction transaction, Transaction::begin(*database_));
  EZ_ASSIGN(const std::int64_t id, write(run, comment));
  EZ_TRY(transaction.commit());
  comment.set("id", id);
  return comment;
}

Status ReviewComments::remove(CommentedRun run, std::int64_t id) {
  const std::lock_guard lock(mutex_);
  EZ_TRY(open(true));
  EZ_ASSIGN(Statement erase, database_->prepare("DELETE FROM comments WHERE id=? AND run=?"));
  return erase.bind(1, id).bind(2, to_sql(run.id.value)).run();
}

Status ReviewComments::mark_sent(CommentedRun run, const std::set<std::int64_t>& ids, const Value& sent,
                                 CommentedRun next) {
  const std::lock_guard lock(mutex_);
  EZ_ASSIGN(Value::List comments, read(run));
  if (comments.empty()) return {};
  EZ_ASSIGN(const Value::List of_next, read(next));
  std::size_t taken = of_next.size();
  EZ_ASSIGN(Transaction transaction, Transaction::begin(*database_));
  for (Value& comment : comments) {
    if (!is_unsent(comment)) continue;
    if (ids.contains(comment.int_or("id", 0))) {
      comment.set("sent", sent);
      EZ_TRY(write(run, comment));
    } else if (next.id != run.id && ++taken <= kMaxCommentsOfRun) {
      EZ_TRY(write(next, comment));
    }
  }
  return transaction.commit();
}

Result<std::vector<RunId>> ReviewComments::runs_after(RunId after, std::size_t limit) {
  const std::lock_guard lock(mutex_);
  EZ_ASSIGN(const bool exists, open(false));
  if (!exists) return std::vector<RunId>();
  EZ_ASSIGN(Statement select,
            database_->prepare("SELECT DISTINCT run FROM comments WHERE run>? ORDER BY run LIMIT ?"));
  return read_run_ids(select.bind(1, to_sql(after.value)).bind(2, to_sql(limit)));
}

Status ReviewComments::remove_runs(const std::vector<RunId>& runs) {
  if (runs.empty()) return {};
  const std::lock_guard lock(mutex_);
  EZ_TRY(open(true));
  EZ_ASSIGN(Transaction transaction, Transaction::begin(*database_));
  EZ_ASSIGN(Statement erase, database_->prepare("DELETE FROM comments WHERE run=?"));
  for (const RunId run : runs) EZ_TRY(erase.bind(1, to_sql(run.value)).run());
  return transaction.commit();
}

}  // namespace ez::storage

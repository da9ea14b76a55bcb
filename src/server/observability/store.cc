#include "observability/store.h"

#include <unistd.h>
#include <algorithm>
#include <bit>
#include "base/json.h"
#include "core/trace_ids.h"
#include "observability/export/formats.h"
#include "observability/export/otlp_reader.h"

namespace ez::observability {
namespace {

constexpr std::int64_t kStoredTraceBytes = 256 << 20;
constexpr std::int64_t kStoredLineBytes = 32 << 20;
constexpr std::int64_t kMaxSilences = 1'000;
constexpr std::int64_t kKeptRuns = 1'000'000;  // whose waits are known
constexpr std::int64_t kKeptUptimeMs = 400 * 86'400'000LL;

// `place`: the bytes of all rows so far, so that the newest N bytes are a range of it.
constexpr const char* kTelemetrySchema = R"(
CREATE TABLE traces(number INTEGER PRIMARY KEY, span TEXT UNIQUE, place INTEGER UNIQUE, otlp BLOB);
CREATE TABLE lines(place INTEGER PRIMARY KEY, line TEXT);
CREATE TABLE points(at_ms INTEGER, series TEXT, bits INTEGER, PRIMARY KEY(at_ms, series)) WITHOUT ROWID;
CREATE TABLE silences(id INTEGER PRIMARY KEY AUTOINCREMENT, until_ms INTEGER, silence TEXT);
CREATE TABLE uptimes(from_ms INTEGER PRIMARY KEY, to_ms INTEGER);
CREATE TABLE waits(run INTEGER PRIMARY KEY, count INTEGER, ms INTEGER);
)";

// Outside of the schema's version, so that a server that does not know it can use the file.
constexpr const char* kSentTasksTable =
    "CREATE TABLE IF NOT EXISTS sent_tasks(run INTEGER, task INTEGER, PRIMARY KEY(run, task)) WITHOUT ROWID";

}  // namespace

Status Store::open() {
  if (database_) return {};
  EZ_ASSIGN(auto database, storage::Database::open(path_, mode_, Code::IoFailed));
  if (mode_ == Mode::kReadWrite) {
    EZ_TRY(database->ensure_schema(1, kTelemetrySchema));
    EZ_TRY(database->execute(kSentTasksTable));
  }
  database_ = std::move(database);
  return {};
}

Status Store::sql(std::string_view text, const Value::List& arguments, const Row& row) {
  auto known = statements_.find(text);
  if (known == statements_.end()) {
    EZ_ASSIGN(storage::Statement prepared, database_->prepare(text));
    known = statements_.emplace(text, std::move(prepared)).first;
  }
  storage::Statement& statement = known->second;
  int index = 0;
  for (const Value& argument : arguments) {
    ++index;
    if (argument.is_int()) statement.bind(index, argument.as_int());
    if (argument.is_string()) statement.bind(index, argument.as_string());
  }
  Result<bool> found = statement.step();
  for (; found.ok() && *found; found = statement.step()) row(statement);
  statement.reset();
  return found.ok() ? Status() : Status(found.error());
}

Status Store::read(std::string_view text, const Value::List& arguments, const Row& row) {
  std::lock_guard lock(mutex_);
  if (!database_ && ::access(path_.c_str(), F_OK) != 0) return {};
  EZ_TRY(open());
  return sql(text, arguments, row);
}

Status Store::write(const std::function<Status()>& change, bool durable) {
  std::lock_guard lock(mutex_);
  Status done = [&]() -> Status {
    EZ_TRY(open());
    // The log's own syncs shall not wait behind those of telemetry.
    if (durable != durable_)
      EZ_TRY(database_->execute(durable ? "PRAGMA synchronous=FULL" : "PRAGMA synchronous=NORMAL"));
    durable_ = durable;
    EZ_ASSIGN(storage::Transaction transaction, storage::Transaction::begin(*database_));
    EZ_TRY(change());
    return transaction.commit();
  }();
  problem_ = done.ok() ? "" : done.error().message();
  return done;
}

std::string Store::problem() const {
  std::lock_guard lock(mutex_);
  return problem_;
}

Status Store::add_trace(const Trace& trace, std::int64_t keep) {
  const Value otlp = otlp_traces(Encoding::kProtobuf, {}, spans_of({&trace, 1}));
  return write([&]() -> Status {
    EZ_TRY(sql("REPLACE INTO traces SELECT NULL, ?, ifnull(max(place), 0) + ?, CAST(? AS BLOB) FROM traces",
               {span_id_text(trace.spans[0].id), std::ssize(otlp.as_string()), otlp}));
    EZ_TRY(sql("DELETE FROM traces WHERE number <= last_insert_rowid() - ?", {keep}));
    return sql("DELETE FROM traces WHERE place < (SELECT max(place) FROM traces) - ?", {kStoredTraceBytes});
  });
}

Trace Store::stored_trace(TraceContext context) {
  std::string otlp;
  (void)read("SELECT otlp FROM traces WHERE span = ?", {span_id_text(context.span)},
             [&](const storage::Statement& row) { otlp = row.blob(0); });
  auto spans = read_otlp_spans(Encoding::kProtobuf, otlp);
  return {context.trace, spans.ok() ? std::move(*spans) : std::vector<Span>()};
}

Status Store::add_span(TraceContext run, const Span& span) {
  Trace whole = stored_trace(run);
  if (whole.spans.empty()) return {};
  whole.spans.push_back(span);
  const Value otlp = otlp_traces(Encoding::kProtobuf, {}, spans_of({&whole, 1}));
  return write([&] {
    return sql("UPDATE traces SET otlp = CAST(? AS BLOB) WHERE span = ?", {otlp, span_id_text(run.span)});
  });
}

Trace Store::trace(const core::Run& run, std::int64_t now_ms) {
  Trace stored = stored_trace(core::run_context(run));
  return stored.spans.empty() ? run_trace(run, {}, {}, now_ms) : std::move(stored);
}

void Store::note_sent_tasks(const std::map<RunId, TaskEnds>& added, std::span<const RunId> forgotten) {
  if (added.empty() && forgotten.empty()) return;
  (void)write([&]() -> Status {
    for (const auto& [run, ends] : added) {
      for (const std::uint64_t end : ends)
        EZ_TRY(sql("REPLACE INTO sent_tasks VALUES(?, ?)",
                   {static_cast<std::int64_t>(run.value), static_cast<std::int64_t>(end)}));
    }
    for (const RunId run : forgotten)
      EZ_TRY(sql("DELETE FROM sent_tasks WHERE run = ?", {static_cast<std::int64_t>(run.value)}));
    return {};
  });
}

std::map<RunId, TaskEnds> Store::sent_tasks() {
  std::map<RunId, TaskEnds> out;
  (void)read("SELECT run, task FROM sent_tasks", {}, [&](const storage::Statement& row) {
    out[RunId{static_cast<std::uint64_t>(row.integer(0))}].insert(static_cast<std::uint64_t>(row.integer(1)));
  });
  return out;
}

Status Store::add_lines(std::span<const std::string> lines) {
  return write([&]() -> Status {
    for (const std::string& line : lines)
      EZ_TRY(
          sql("INSERT INTO lines SELECT ifnull(max(place), 0) + ?, ? FROM lines", {std::ssize(line), line}));
    return sql("DELETE FROM lines WHERE place < last_insert_rowid() - ?", {kStoredLineBytes});
  });
}

Result<Value::List> Store::find_lines(std::string_view text, std::string_view run, std::int64_t limit) {
  const std::string literal = to_json(Value(text));
  const std::string of_run = run.empty() ? "{" : "\"run\":" + to_json(Value(run));
  Value::List out;
  EZ_TRY(
      read("SELECT line FROM lines WHERE instr(line, ?) AND instr(lower(line), lower(?)) "
           "ORDER BY place DESC LIMIT ?",
           {of_run, literal.substr(1, literal.size() - 2), limit}, [&](const storage::Statement& row) {
             if (auto line = parse_json(row.text(0)); line.ok()) out.push_back(std::move(*line));
           }));
  std::ranges::reverse(out);
  return out;
}

void Store::add_point(std::string_view series, std::int64_t at_ms, double value) {
  (void)write([&] {
    return sql("REPLACE INTO points VALUES(?, ?, ?)", {at_ms, series, std::bit_cast<std::int64_t>(value)});
  });
}

void Store::forget_points(std::int64_t before_ms) {
  (void)write([&] { return sql("DELETE FROM points WHERE at_ms < ?", {before_ms}); });
}

std::vector<std::pair<std::int64_t, double>> Store::points(std::string_view series) {
  std::vector<std::pair<std::int64_t, double>> out;
  (void)read("SELECT at_ms, bits FROM points WHERE series = ? ORDER BY at_ms", {series},
             [&](const storage::Statement& row) {
               out.emplace_back(row.integer(0), std::bit_cast<double>(row.integer(1)));
             });
  return out;
}

Result<std::int64_t> Store::add_silence(const Value& silence, std::int64_t until_ms, std::int64_t now_ms) {
  std::int64_t id = 0;
  const auto insert = [&]() -> Status {
    EZ_TRY(sql("DELETE FROM silences WHERE until_ms <= ?", {now_ms}));
    return sql(
        "INSERT INTO silences SELECT NULL, ?, ? WHERE (SELECT count(*) FROM silences) < ? RETURNING id",
        {until_ms, to_json(silence), kMaxSilences},
        [&](const storage::Statement& row) { id = row.integer(0); });
  };
  EZ_TRY(write(insert, true));
  if (id == 0) return Error(Code::WrongState, "there are 1000 silences already", "End one first.");
  return id;
}

Result<bool> Store::remove_silence(std::int64_t id) {
  bool found = false;
  const Row note = [&](const storage::Statement&) { found = true; };
  EZ_TRY(write([&] { return sql("DELETE FROM silences WHERE id = ? RETURNING id", {id}, note); }, true));
  return found;
}

Value::List Store::silences(std::int64_t now_ms) {
  Value::List out;
  (void)read("SELECT id, silence FROM silences WHERE until_ms > ?", {now_ms},
             [&](const storage::Statement& row) {
               if (auto silence = parse_json(row.text(1)); silence.ok() && silence->is_map())
                 out.emplace_back(std::move(*silence)).set("id", row.integer(0));
             });
  return out;
}

void Store::note_uptime(std::int64_t since_ms, std::int64_t now_ms) {
  (void)write([&]() -> Status {
    EZ_TRY(sql("DELETE FROM uptimes WHERE from_ms < ?1 AND to_ms < ?1", {now_ms - kKeptUptimeMs}));
    return sql("REPLACE INTO uptimes VALUES(?, ?)", {since_ms, now_ms});
  });
}

std::vector<std::pair<std::int64_t, std::int64_t>> Store::uptimes() {
  std::vector<std::pair<std::int64_t, std::int64_t>> out;
  (void)read("SELECT from_ms, to_ms FROM uptimes ORDER BY from_ms", {},
             [&](const storage::Statement& row) { out.emplace_back(row.integer(0), row.integer(1)); });
  return out;
}

void Store::add_waits(const std::map<RunId, HumanWaits>& waits) {
  if (waits.empty()) return;
  (void)write([&]() -> Status {
    for (const auto& [run, of] : waits)
      EZ_TRY(
          sql("REPLACE INTO waits VALUES(?, ?, ?)", {static_cast<std::int64_t>(run.value), of.count, of.ms}));
    return sql("DELETE FROM waits WHERE run < last_insert_rowid() - ?", {kKeptRuns});
  });
}

std::map<RunId, HumanWaits> Store::waits() {
  std::map<RunId, HumanWaits> out;
  (void)read("SELECT run, count, ms FROM waits", {}, [&](const storage::Statement& row) {
    out[RunId{static_cast<std::uint64_t>(row.integer(0))}] = {row.integer(1), row.integer(2)};
  });
  return out;
}

}  // namespace ez::observability

// <data>/telemetry.db: the newest traces and log lines, the past of anomaly series, silences, when the server
// ran, and how long runs waited for people. No run depends on it: it is opened when it is first needed, and
// when it fails, reads find nothing and problem() says why. Thread-safe.
#pragma once

#include <functional>
#include <mutex>
#include <optional>
#include <span>
#include "base/ids.h"
#include "observability/traces/run_trace.h"
#include "storage/sqlite.h"

namespace ez::observability {

class Store {
 public:
  using Mode = storage::Database::Mode;
  Store(const std::string& data, Mode mode) : path_(data + "/telemetry.db"), mode_(mode) {}

  // Of the last write; empty: it went well.
  [[nodiscard]] std::string problem() const;

  // Keeps the newest `keep`, and no more than 256 MiB of them.
  [[nodiscard]] Status add_trace(const Trace& trace, std::int64_t keep);
  // To the trace of that run, if it is stored.
  [[nodiscard]] Status add_span(TraceContext run, const Span& span);
  // What is kept of a run, else its outline.
  [[nodiscard]] Trace trace(const core::Run& run, std::int64_t now_ms);

  // Which tasks of live runs the exporters have got.
  void note_sent_tasks(const std::map<RunId, TaskEnds>& added, std::span<const RunId> forgotten);
  [[nodiscard]] std::map<RunId, TaskEnds> sent_tasks();

  // Lines of the JSON log; the newest 32 MiB are kept.
  [[nodiscard]] Status add_lines(std::span<const std::string> lines);
  // The newest `limit` that hold the text (a-z in any case), of one run if that is given; oldest first.
  [[nodiscard]] Result<Value::List> find_lines(std::string_view text, std::string_view run,
                                               std::int64_t limit);

  void add_point(std::string_view series, std::int64_t at_ms, double value);
  void forget_points(std::int64_t before_ms);
  [[nodiscard]] std::vector<std::pair<std::int64_t, double>> points(std::string_view series);

  // Durable on return. Gives its id.
  [[nodiscard]] Result<std::int64_t> add_silence(const Value& silence, std::int64_t until_ms,
                                                 std::int64_t now_ms);
  [[nodiscard]] Result<bool> remove_silence(std::int64_t id);
  [[nodiscard]] Value::List silences(std::int64_t now_ms);

  void note_uptime(std::int64_t since_ms, std::int64_t now_ms);
  // From and to, oldest first.
  [[nodiscard]] std::vector<std::pair<std::int64_t, std::int64_t>> uptimes();

  void add_waits(const std::map<RunId, HumanWaits>& waits);
  [[nodiscard]] std::map<RunId, HumanWaits> waits();

 private:
  [[nodiscard]] Trace stored_trace(TraceContext context);
  using Row = std::function<void(const storage::Statement&)>;
  // `text` is a literal. Arguments are integers and texts.
  Status sql(std::string_view text, const Value::List& arguments = {}, const Row& row = {});
  Status read(std::string_view text, const Value::List& arguments, const Row& row);
  Status write(const std::function<Status()>& change, bool durable = false);
  Status open();

  const std::string path_;
  const Mode mode_;
  mutable std::mutex mutex_;
  std::unique_ptr<storage::Database> database_;
  std::map<std::string_view, storage::Statement> statements_;  // by their text
  bool durable_ = true;                                        // how the connection commits now
  std::string problem_;
};

}  // namespace ez::observability

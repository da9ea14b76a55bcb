#include "cluster/store/postgres_link.h"

#include <poll.h>
#include <postgresql/libpq-fe.h>

#include "base/ascii.h"
#include "base/clock.h"
#include "security/crypto/big_endian.h"

namespace ez::cluster {
namespace {

// READ WRITE fails at a standby, to which a pooler may have turned.
constexpr char kPostgresBegin[] = "BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE";

std::string_view postgres_field(const PGresult* result, int field) {
  const char* text = PQresultErrorField(result, field);
  return text == nullptr ? "" : text;
}

Error postgres_error(const PGresult* result) {
  const std::string_view state = postgres_field(result, PG_DIAG_SQLSTATE);
  Code code = Code::ClusterUnreachable;
  if (state.starts_with("42")) code = Code::ClusterRefused;  // rights, or tables of another program
  if (state == "42P01" || state == "42883") code = Code::WrongState;
  if (state == "53100" && postgres_field(result, PG_DIAG_SEVERITY_NONLOCALIZED) == "ERROR")
    code = Code::LogDiskFull;
  return Error(code, "PostgreSQL: " + std::string(strip(PQresultErrorMessage(result))));
}

}  // namespace

PostgresLink::PostgresLink(pg_conn* connection) : connection_(connection, PQfinish) {}

Result<std::unique_ptr<PostgresLink>> PostgresLink::connect(const std::string& url, const Settings& settings,
                                                            std::string prelude) {
  std::vector<const char*> names{"dbname"}, values{url.c_str()};
  for (const auto& [name, value] : settings) {
    names.push_back(name.c_str());
    values.push_back(value.c_str());
  }
  names.push_back(nullptr);
  values.push_back(nullptr);
  std::unique_ptr<PostgresLink> link(new PostgresLink(PQconnectdbParams(names.data(), values.data(), 1)));
  PGconn* const connection = link->connection_.get();
  if (PQstatus(connection) != CONNECTION_OK || PQsetnonblocking(connection, 1) != 0) {
    // libpq has no code for why a connection failed.
    const Error why = link->broken();
    for (const char* final :
         {"authentication", "no password", "does not exist", "pg_hba", "certificate", "invalid "}) {
      if (contains_ignoring_case(why.message(), final)) return Error(Code::ClusterRefused, why.message());
    }
    return why;
  }
  link->prelude_ = std::move(prelude);
  PQsetErrorVerbosity(connection, PQERRORS_TERSE);
  // A commit whose wait for the standby was cancelled succeeds, with only a warning.
  const auto note = [](void* warning, const PGresult* notice) {
    if (postgres_field(notice, PG_DIAG_SOURCE_FUNCTION) == "SyncRepWaitForLSN")
      *static_cast<std::string*>(warning) = postgres_field(notice, PG_DIAG_MESSAGE_PRIMARY);
  };
  PQsetNoticeReceiver(connection, note, &link->warning_);
  return link;
}

Error PostgresLink::broken() const {
  return Error(Code::ClusterUnreachable,
               "PostgreSQL: " + std::string(strip(PQerrorMessage(connection_.get()))));
}

Status PostgresLink::await_result(std::int64_t deadline_us) {
  PGconn* const connection = connection_.get();
  while (true) {
    const int unsent = PQflush(connection);
    if (unsent < 0) return broken();
    if (unsent == 0 && PQisBusy(connection) == 0) return {};
    const std::int64_t left_ms = (deadline_us - system_clock().monotonic_us()) / 1000;
    if (left_ms <= 0) return Error(Code::ClusterUnreachable, "PostgreSQL did not answer in time");
    pollfd watched{PQsocket(connection), static_cast<short>(unsent == 0 ? POLLIN : POLLIN | POLLOUT), 0};
    ::poll(&watched, 1, static_cast<int>(left_ms));
    if (PQconsumeInput(connection) == 0) return broken();
  }
}

// A pooler makes up the process id that it tells a client at the start.
Result<bool> PostgresLink::is_pooled(std::chrono::milliseconds timeout) {
  EZ_ASSIGN(const Rows rows, query("SELECT pg_backend_pid()", {}, timeout));
  return rows.at(0).at(0) != std::to_string(PQbackendPID(connection_.get()));
}

// The whole transaction in one round trip.
bool PostgresLink::send_pipeline(const std::string& sql, const std::vector<std::string>& parameters) {
  std::vector<const char*> values;
  std::vector<int> lengths;
  for (const std::string& parameter : parameters) {
    values.push_back(parameter.data());
    lengths.push_back(static_cast<int>(parameter.size()));
  }
  const std::vector<int> binary(values.size(), 1);
  PGconn* const connection = connection_.get();
  const auto queue = [&](const char* statement, std::size_t count) {
    return PQsendQueryParams(connection, statement, static_cast<int>(count), nullptr, values.data(),
                             lengths.data(), binary.data(), 1) != 0;
  };
  return PQenterPipelineMode(connection) != 0 && queue(kPostgresBegin, 0) && queue(prelude_.c_str(), 0) &&
         queue(sql.c_str(), values.size()) && queue("COMMIT", 0) && PQpipelineSync(connection) != 0;
}

Result<PostgresLink::Rows> PostgresLink::query(const std::string& sql,
                                               const std::vector<std::string>& parameters,
                                               std::chrono::milliseconds timeout) {
  const std::int64_t deadline_us = system_clock().monotonic_us() + timeout.count() * 1000;
  const bool pipelined = !parameters.empty();
  const auto script = [&] { return std::string(kPostgresBegin) + ";" + prelude_ + ";" + sql + ";COMMIT"; };
  if (pipelined ? !send_pipeline(sql, parameters) : PQsendQuery(connection_.get(), script().c_str()) == 0)
    return broken();
  // Rows come before the commit: only the end of all results says that it is done.
  Rows rows;
  for (int results = 0;;) {
    EZ_TRY(await_result(deadline_us));
    const std::unique_ptr<PGresult, void (*)(PGresult*)> owned(PQgetResult(connection_.get()), PQclear);
    const PGresult* const result = owned.get();
    if (result == nullptr && pipelined && PQstatus(connection_.get()) == CONNECTION_OK) continue;
    if (result == nullptr || PQresultStatus(result) == PGRES_PIPELINE_SYNC) break;
    if (PQresultStatus(result) != PGRES_TUPLES_OK && PQresultStatus(result) != PGRES_COMMAND_OK)
      return postgres_error(result);
    if (++results <= 2) continue;  // of BEGIN and the prelude
    for (int row = 0; row < PQntuples(result); ++row) {
      auto& fields = rows.emplace_back();
      for (int column = 0; column < PQnfields(result); ++column)
        fields.emplace_back(PQgetvalue(result, row, column), PQgetlength(result, row, column));
    }
  }
  if (PQexitPipelineMode(connection_.get()) == 0 || PQtransactionStatus(connection_.get()) != PQTRANS_IDLE)
    return broken();
  if (!warning_.empty()) return Error(Code::ClusterUnreachable, "PostgreSQL: " + warning_);
  return rows;
}

Result<std::string> PostgresLink::notification(const Cancellation& stop) {
  while (!stop.cancelled() && PQconsumeInput(connection_.get()) != 0) {
    const std::unique_ptr<PGnotify, void (*)(void*)> heard(PQnotifies(connection_.get()), PQfreemem);
    if (heard) return std::string(heard->extra);
    pollfd watched[] = {{PQsocket(connection_.get()), POLLIN, 0}, {stop.fd(), POLLIN, 0}};
    ::poll(watched, 2, -1);
  }
  return broken();
}

std::string bytea_array(const std::vector<std::string_view>& elements) {
  constexpr std::size_t kDimensions = 1, kHasNulls = 0, kByteaType = 17, kFirstIndex = 1;
  std::string bytes;
  for (const std::size_t field : {kDimensions, kHasNulls, kByteaType, elements.size(), kFirstIndex})
    bytes += security::to_big_endian(field, 4);
  for (const std::string_view element : elements)
    bytes.append(security::to_big_endian(element.size(), 4)).append(element);
  return bytes;
}

}  // namespace ez::cluster

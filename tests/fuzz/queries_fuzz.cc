// Any bytes as Cypher and as the query of an alert. What is taken can be written for Neo4j, or evaluated.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/check.h"
#include "knowledge/cypher/lexer.h"
#include "knowledge/cypher/printer.h"
#include "observability/alerts/query.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace ez::knowledge;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  ez::Value parameters = ez::Value::Map{{"p", 1}};
  (void)cypher::native_text(text);
  if (const auto query = cypher::parse_query(text, parameters); query.ok()) {
    const std::string written = cypher::confined_text(*query, "n", parameters);
    EZ_CHECK(written.size() < 1000 * size, "a query grows out of proportion");
    EZ_CHECK(cypher::tokenize(written).ok(), "a query is written with an open quote");
  }

  if (const auto query = ez::observability::parse_query(text); query.ok()) {
    std::vector<ez::telemetry::FamilySnapshot> families{
        {"a", "", "counter", {}, {{{{"k", "v"}}, 1, {}, {}}}}};
    ez::observability::MetricHistory history;
    history.watch(*query);
    history.record(families, 1'000);
    ++families[0].series[0].value;
    history.record(families, 61'000);
    EZ_CHECK(history.evaluate(*query).size() <= 2, "more readings than with and without the one label");
  }
  return 0;
}

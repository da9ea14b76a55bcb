#include "models/ratings.h"

#include "base/fields.h"
#include "base/input_file.h"
#include "base/json.h"
#include "config/model_catalogue.h"
#include "config/text.h"

namespace ez::models {

const Ratings& Ratings::builtin() {
  static const Ratings ratings = [] {
    Ratings out;
    const Status read = out.put_first(config::catalogue_table("ratings"));
    EZ_CHECK(read.ok(), "the built-in ratings do not parse");
    return out;
  }();
  return ratings;
}

Result<Ratings> Ratings::load(const std::filesystem::path& folder) {
  constexpr std::uint64_t kMostBytes = 256 * 1024;
  Ratings ratings = builtin();
  const std::filesystem::path path = folder / "ratings.json";
  std::error_code absent;
  if (!std::filesystem::exists(path, absent)) return ratings;
  EZ_ASSIGN(const std::string text, read_input_file(path.string(), kMostBytes, Code::ModelsConfigInvalid));
  if (const Status read = ratings.put_first(text); !read.ok()) {
    return Error(Code::ModelsConfigInvalid, path.string() + ": " + read.error().message(),
                 R"(Write {"models": [{"model": "NAME", "solves_percent": 70}]}, in at most 256 KiB.)");
  }
  return ratings;
}

Status Ratings::put_first(std::string_view json) {
  if (json.starts_with("\xEF\xBB\xBF")) json.remove_prefix(3);
  EZ_ASSIGN(const Value table, parse_json(json));
  if (!table.is_map()) return Error(Code::ModelsConfigInvalid, "it is no JSON object");
  ez::Fields head(table);
  head.line("dated", 64);
  head.text("source", 4'096);
  std::vector<Rating> read;
  for (const Value& entry : head.list("models", 1'000)) {
    const std::string where = "models[" + std::to_string(read.size()) + "]";
    if (!entry.is_map()) return Error(Code::ModelsConfigInvalid, where + " is no JSON object");
    ez::Fields fields(entry, where);
    read.push_back({fields.need_line("model", 200), fields.need_number("solves_percent", 1, 99),
                    fields.number("cost_microusd", -1, 0, 1'000'000'000)});
    EZ_TRY(fields.done());
  }
  entries_.insert(entries_.begin(), read.begin(), read.end());
  return head.done();
}

Rating Ratings::of(std::string_view model, std::int64_t unknown_percent) const {
  for (const Rating& entry : entries_) {
    if (entry.model == model) return entry;
  }
  const std::string family = config::model_family(model);
  for (const Rating& entry : entries_) {
    if (config::model_family(entry.model) == family) return {entry.model, entry.solves_percent};
  }
  return {"", unknown_percent};
}

}  // namespace ez::models

// security.yaml: one file, of which each part of the server reads its own sections. Reading is strict, and a
// mistake names file, line and column.
//
//   Section audit = file.section("audit");
//   options.enabled = audit.flag("enabled").value_or(true);
//   EZ_TRY(audit.done());
//
// A SecurityFile is immutable and cheap to copy. A Section and those opened from it belong to one thread.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/value.h"

namespace ez::security {

// A map of the file; one that is absent reads as empty. A field that is absent, null or wrong gives nothing;
// the first mistake is kept for done().
class Section {
 public:
  // The whole of another file of settings, read in the same way. Errors: SECURITY_CONFIG_INVALID.
  [[nodiscard]] static Result<Section> of_file(std::string_view text, std::string path);

  [[nodiscard]] bool present() const;
  [[nodiscard]] bool has(std::string_view key);

  [[nodiscard]] std::optional<std::string> text(std::string_view key);
  [[nodiscard]] std::string need_text(std::string_view key);
  // A relative one is taken from the folder of the file.
  [[nodiscard]] std::optional<std::string> path(std::string_view key);
  [[nodiscard]] std::optional<bool> flag(std::string_view key);
  [[nodiscard]] std::optional<std::int64_t> number(std::string_view key, std::int64_t min, std::int64_t max);
  [[nodiscard]] std::optional<std::int64_t> duration_ms(std::string_view key);  // "90s", "12h"; above 0
  [[nodiscard]] std::vector<std::string> texts(std::string_view key);           // a list, or one text
  [[nodiscard]] Value value(std::string_view key);                              // whatever stands there

  [[nodiscard]] Section map(std::string_view key);
  [[nodiscard]] std::vector<Section> list(std::string_view key);  // of maps
  // A map of maps under names of the writer's choice, in the order of the file.
  [[nodiscard]] std::vector<std::pair<std::string, Section>> named(std::string_view key);
  [[nodiscard]] std::vector<std::string> keys() const;

  // A mistake at that field; at the map itself when the key is empty or absent.
  void fail(std::string_view key, std::string_view why);
  [[nodiscard]] int line() const;

  // Once, at the end: the first mistake in the whole top-level section. A field that nobody asked for is one.
  // Errors: SECURITY_CONFIG_INVALID.
  [[nodiscard]] Status done();

 private:
  friend class SecurityFile;
  struct Source;
  struct Reading;
  Section(std::shared_ptr<Reading> reading, std::optional<std::uint32_t> node, std::string where);
  [[nodiscard]] std::optional<std::uint32_t> field(std::string_view key);
  [[nodiscard]] std::string where(std::string_view key) const;

  std::shared_ptr<Reading> reading_;
  std::optional<std::uint32_t> node_;
  std::string where_;  // "policy.rules[2]"
};

class SecurityFile {
 public:
  SecurityFile() = default;  // says nothing
  // A file that is not there says nothing. Errors: SECURITY_CONFIG_INVALID.
  [[nodiscard]] static Result<SecurityFile> load(const std::string& path);
  [[nodiscard]] static Result<SecurityFile> parse(std::string_view text, std::string path = "security.yaml");

  // `name` is one of those that security_file.cc lists.
  [[nodiscard]] Section section(std::string_view name) const;

 private:
  std::shared_ptr<const Section::Source> source_;
};

}  // namespace ez::security

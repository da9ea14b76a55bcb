// <data>/inventory.json: which stores a data directory has, and how far each had come. Everything that it
// says was durable before it was written, so a store that is behind it has lost something.
// docs/formats/inventory.md describes the file.
//
// Threads: plain functions. They reach databases through SQLite only, so a server may have these open.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "datadir/integrity/fault.h"
#include "security/security_file.h"

namespace ez::datadir {

struct StoreMark {
  std::string identity{};  // of a log its id, of a small store a digest of its contents
  std::int64_t position = 0;
  std::string unreadable{};  // why; never written
  bool operator==(const StoreMark&) const = default;
};

// What security.yaml leaves at its usual place in the data directory.
struct UsualPlaces {
  bool master_key = true;
  bool audit = true;
  bool audit_key = true;
  bool operator==(const UsualPlaces&) const = default;
};

struct Inventory {
  bool stopped = false;       // taken when all stores were closed: they are not ahead of it either
  std::int64_t since_ms = 0;  // when the directory got its first one
  UsualPlaces usual;
  std::map<std::string, StoreMark, std::less<>> stores;  // by path below the directory

  [[nodiscard]] const StoreMark* find(std::string_view name) const;
  [[nodiscard]] std::int64_t position(std::string_view name) const;  // 0 when it is absent
  bool operator==(const Inventory&) const = default;
};

struct StoreKind {
  enum class Mark : std::uint8_t { kPresence, kLog, kPosition, kDigest };
  std::string_view name;
  std::string_view subject;
  Mark mark;
  Fault::Weight weight;  // of its loss
  std::string_view loss;
};
[[nodiscard]] std::span<const StoreKind> store_kinds();

[[nodiscard]] UsualPlaces usual_places(const security::SecurityFile& file);
// Whether that folder has segments or snapshots of a log.
[[nodiscard]] bool holds_log(const std::string& folder);

enum class Look : std::uint8_t {
  kGlance,  // what exists, and the head of the audit record; opens no database
  kStart,   // also the marks that a start depends on
  kAll,
};
// Without `log` and `queue`, whose marks those have who opened them. Changes nothing.
[[nodiscard]] Inventory take_inventory(const std::string& data, const UsualPlaces& usual, Look look,
                                       bool server_runs = false);

// Nothing for a directory without the file. DATA_MISMATCH: it is damaged.
[[nodiscard]] Result<std::optional<Inventory>> read_inventory(const std::string& data);
// Whole and durable. IO_FAILED, DISK_FULL.
[[nodiscard]] Status write_inventory(const std::string& data, const Inventory& inventory);

}  // namespace ez::datadir

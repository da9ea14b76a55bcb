#include "checks/run/flaky_store.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "base/clock.h"
#include "base/json.h"
#include "base/sha256.h"
#include "sandbox/files.h"

namespace ez::agents::checks {
namespace {

std::optional<FlakyTest> read_flaky_test(const std::string& path) {
  const auto bytes = read_file(path, std::size_t{64} * 1024);
  const Value record = bytes.ok() && path.ends_with(".json") ? parsed_or_null(*bytes) : Value();
  if (record.int_or("seen_ms", 0) < system_clock().now_ms() - kFlakyDays * 86'400'000) return std::nullopt;
  const auto text = [&](std::string_view key) { return std::string(record.string_or(key, "")); };
  return FlakyTest{text("namespace"),        text("repository"), text("test"),
                   text("message"),          text("seen_by"),    record.int_or("seen_ms", 0),
                   record.int_or("times", 1)};
}

}  // namespace

std::string FlakyStore::folder_of(const FlakyTest& test) const {
  return folder_ + "/" + sha256_hex(test.name_space + " " + test.repository) + "/";
}

std::string FlakyStore::path_of(const FlakyTest& test) const {
  return folder_of(test) + sha256_hex(test.test) + ".json";
}

bool FlakyStore::has(const FlakyTest& test) const { return read_flaky_test(path_of(test)).has_value(); }

Status FlakyStore::add(const FlakyTest& test) const {
  const std::string folder = folder_of(test);
  EZ_TRY(make_folders(folder));
  const std::optional<FlakyTest> known = read_flaky_test(path_of(test));
  if (std::vector<std::string> names = list_files(folder, kMaxFlakyTests).files;
      !known && names.size() == kMaxFlakyTests) {
    const auto removed = [&](const std::string& name) {
      return !read_flaky_test(folder + name) && ::unlink((folder + name).c_str()) == 0;
    };
    if (std::erase_if(names, removed) == 0)
      return Error(Code::PayloadTooLarge, "the repository has too many flaky tests");
  }
  return write_file(path_of(test), to_json(Value(Value::Map{{"namespace", test.name_space},
                                                            {"repository", test.repository},
                                                            {"test", test.test},
                                                            {"message", test.message},
                                                            {"seen_by", test.seen_by},
                                                            {"seen_ms", system_clock().now_ms()},
                                                            {"times", known ? known->times + 1 : 1}})));
}

Status FlakyStore::forget(const FlakyTest& test) const {
  const std::string path = path_of(test);
  if (::unlink(path.c_str()) == 0 || errno == ENOENT) return {};
  const int cause = errno;
  return system_error(Code::IoFailed, Code::DiskFull, "remove " + path, cause);
}

std::vector<FlakyTest> FlakyStore::list() const {
  std::vector<FlakyTest> tests;
  for (const std::string& name : list_files(folder_, 100 * kMaxFlakyTests).files) {
    if (auto test = read_flaky_test(folder_ + "/" + name)) tests.push_back(std::move(*test));
  }
  std::ranges::sort(tests, {}, [](const FlakyTest& one) { return std::tie(one.repository, one.test); });
  return tests;
}

}  // namespace ez::agents::checks

#include "storage/shared_logs.h"

#include <gtest/gtest.h>

#include <map>

namespace ez::storage {
namespace {

class ListedObjects final : public ObjectStore {
 public:
  Status put(const std::string& name, std::string_view) override {
    put_ms[name] = now_ms;
    return {};
  }
  Status put_file(const std::string& name, const std::string&) override { return put(name, ""); }
  Result<std::string> get(const std::string& name) override { return Error(Code::BlobNotFound, name); }
  Status get_file(const std::string& name, const std::string&) override { return get(name).error(); }
  Result<std::vector<ObjectInfo>> list(const std::string&, const std::string& after) override {
    ++pages;
    std::vector<ObjectInfo> page;
    for (auto at = put_ms.upper_bound(after); at != put_ms.end() && page.size() < 10; ++at)
      page.push_back({at->first, 1, at->second});
    return page;
  }
  Status remove(const std::string& name) override {
    put_ms.erase(name);
    return {};
  }
  void add(std::uint64_t run, std::uint64_t pieces) {
    for (std::uint64_t i = 0; i < pieces; ++i)
      ASSERT_TRUE(share_log(*this, {RunId{run}, "t", 1}, i, "x").ok());
  }

  std::map<std::string, std::int64_t> put_ms;
  std::int64_t now_ms = 0;
  int pages = 0;
};

TEST(SharedLogs, OneCollectionSkipsKeptRunsAndRemovesAllThatIsDue) {
  ListedObjects objects;
  objects.add(1, 5'000);
  objects.add(10, 2'000);
  objects.now_ms = 100;
  objects.add(2, 3);
  std::string after;
  const auto is_gone = [](RunId run) { return run.value != 1; };
  EXPECT_EQ(*collect_shared_logs(objects, after, 100, is_gone, [] { return true; }), 2'000U);
  EXPECT_EQ(objects.put_ms.size(), 5'003U);
  EXPECT_LT(objects.pages, 205);
  EXPECT_EQ(after, "");
}

TEST(SharedLogs, ACollectionGoesOnWhereItWasStopped) {
  ListedObjects objects;
  objects.add(1, 25);
  std::string after;
  const auto is_gone = [](RunId) { return true; };
  EXPECT_EQ(*collect_shared_logs(objects, after, 1, is_gone, [&] { return objects.put_ms.size() > 12; }),
            13U);
  EXPECT_EQ(*collect_shared_logs(objects, after, 1, is_gone, [] { return true; }), 12U);
}

}  // namespace
}  // namespace ez::storage

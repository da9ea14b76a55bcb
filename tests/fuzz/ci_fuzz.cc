// Any bytes as the files of GitHub Actions and GitLab CI, which may include themselves, and as a condition.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "project/ci/expressions.h"
#include "project/ci/readers.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace ez::project;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const ez::languages::FileTree tree({".github/workflows/a.yml", ".gitlab-ci.yml", "a/action.yml"},
                                     [&](const std::string&) { return std::string(text); });
  EZ_CHECK(read_github_actions(tree).size() <= kMaxCiJobs, "too many jobs of GitHub");
  EZ_CHECK(read_gitlab_ci(tree).size() <= kMaxCiJobs, "too many jobs of GitLab");
  (void)condition_may_hold(std::string(text), ez::Value::Map{{"env", ez::Value::Map{{"a", "b"}}}});
  return 0;
}

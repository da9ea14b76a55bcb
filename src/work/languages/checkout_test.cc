#include "languages/checkout.h"

#include <gtest/gtest.h>

#include <fstream>

#include "languages/ecosystem.h"
#include "languages/installed/finished_work.h"
#include "languages/version_range.h"

namespace ez::languages {
namespace {

namespace fs = std::filesystem;
using CheckoutFiles = std::map<std::string, std::string>;

FileTree tree_with(const CheckoutFiles& files) {
  std::vector<std::string> paths;
  for (const auto& file : files) paths.push_back(file.first);
  return {paths, [files](const std::string& path) { return files.at(path); }};
}

class CheckoutTest : public testing::Test {
 protected:
  void SetUp() override {
    std::string name = fs::temp_directory_path() / "ez-checkout-XXXXXX";
    ASSERT_NE(::mkdtemp(name.data()), nullptr);
    top_ = fs::canonical(name);
  }
  void TearDown() override { fs::remove_all(top_); }

  void write(const CheckoutFiles& files) const {
    for (const auto& [path, text] : files) {
      fs::create_directories((top_ / path).parent_path());
      std::ofstream(top_ / path) << text;
    }
  }

  void make_venv() const {
    write({{".venv/pyvenv.cfg", "home = /usr/bin\n"}, {".venv/bin/activate", ""}});
    fs::create_symlink("/usr/bin/python3", top_ / ".venv/bin/python");
  }

  void install(const std::string& name, const std::string& version, const std::string& record) const {
    const std::string folder = ".venv/lib/python3/site-packages/" + name + "-" + version + ".dist-info/";
    write({{folder + "METADATA", "Name: " + name + "\nVersion: " + version + "\n"},
           {folder + "RECORD", record}});
  }

  // Nullopt: the checkout has no packages that could serve.
  [[nodiscard]] std::optional<PackageFit> fit_of(std::string_view registry,
                                                 const CheckoutFiles& files) const {
    const CheckoutRules& rules =
        std::ranges::find(all_ecosystems(), registry, &Ecosystem::registry)->checkout;
    const ComparedTrees trees{tree_with(files), tree_with(files), [](auto&&...) { return std::string(); }};
    std::optional<InstalledPackages> found = rules.find({top_}, trees, ".venv");
    return found ? std::optional(rules.compare({top_}, trees, *found).fit) : std::nullopt;
  }

  fs::path top_;
};

TEST_F(CheckoutTest, NodeModulesAreComparedWithEachKindOfLockFile) {
  using enum PackageFit;
  const std::string manifest = R"({"dependencies": {"words": "^1.0.0"}})";
  write({{"package.json", manifest},
         {"node_modules/words/package.json", R"({"version": "1.1.0"})"},
         {"node_modules/.pnpm/lock.yaml", "words: 1.1.0\n"}});
  for (const auto& [version, fit] :
       {std::pair<std::string, PackageFit>("1.1.0", kMatches), {"1.2.0", kDiffers}}) {
    const CheckoutFiles locks = {
        {"package-lock.json", R"({"packages": {"node_modules/words": {"version": ")" + version + "\"}}}"},
        {"yarn.lock", "words@^1.0.0:\n  version \"" + version + "\"\n"},
        {"bun.lock", R"({"packages": {"words": ["words@)" + version + "\"]}}"},
        {"pnpm-lock.yaml", "words: " + version + "\n"}};
    for (const auto& lock : locks)
      EXPECT_EQ(fit_of("npm", {{"package.json", manifest}, lock}), fit) << lock.first;
  }
  EXPECT_EQ(fit_of("npm", {{"package.json", manifest}}), kMatches);
  EXPECT_EQ(fit_of("npm", {{"package.json", R"({"dependencies": {"words": "^2.0.0"}})"}}), kDiffers);
  fs::create_directory_symlink("/usr", top_ / "node_modules/linked");
  EXPECT_EQ(fit_of("npm", {{"package.json", manifest}}), kMisleading);
}

TEST_F(CheckoutTest, AVersionThatOnlyAnAbsentOptionalPackageNeedsMayBeMissing) {
  const std::string manifest = R"({"dependencies": {"words": "^1.0.0", "watch": "1.0.0"}})";
  const std::string lock =
      "events@^1.0.0:\n  version \"1.0.0\"\n\nwatch@1.0.0:\n  version \"1.0.0\"\n\n"
      "words@^1.0.0:\n  version \"1.1.0\"\n\nwords@^2.0.0, \"words@>= 2 < 3\":\n  version \"2.0.0\"\n";
  write({{"package.json", manifest}, {"node_modules/words/package.json", R"({"version": "1.1.0"})"}});
  for (const auto& [needs, fit] :
       {std::pair<std::string, PackageFit>(R"("optionalDependencies": {"events": "^1.0.0"})",
                                           PackageFit::kMatches),
        {R"("dependencies": {"words": "^2.0.0"})", PackageFit::kDiffers},
        {R"("dependencies": {"words": ">= 2 < 3"})", PackageFit::kDiffers}}) {
    write({{"node_modules/watch/package.json", R"({"version": "1.0.0", )" + needs + "}"}});
    EXPECT_EQ(fit_of("npm", {{"package.json", manifest}, {"yarn.lock", lock}}), fit) << needs;
  }
}

TEST_F(CheckoutTest, AVirtualEnvironmentMustNotHoldACopyOfTheProject) {
  using enum PackageFit;
  make_venv();
  install("web", "2.0", "web/app/__init__.py,,\nweb/shop.py,,\n");
  EXPECT_EQ(fit_of("pypi", {{"requirements.txt", "web==2.0\n"}, {"app/__init__.py", ""}, {"shop.py", ""}}),
            kMatches);
  EXPECT_EQ(fit_of("pypi", {{"requirements.txt", "web==2.1\n"}}), kIncomplete);
  EXPECT_EQ(fit_of("pypi", {{"requirements.txt", "web\nwords\n"}}), kIncomplete);
  EXPECT_EQ(fit_of("pypi", {{"uv.lock", "name = \"web\"\nversion = \"1.9\"\n"}}), kIncomplete);
  EXPECT_EQ(fit_of("pypi", {{"src/web/__init__.py", ""}}), kMisleading);
}

TEST_F(CheckoutTest, AnInterpreterThatTheRepositoryBringsIsNeverTaken) {
  make_venv();
  install("web", "2.0", "");
  write({{"tools/python3", "#!/bin/sh\n"}});
  fs::remove(top_ / ".venv/bin/python");
  fs::create_symlink(top_ / "tools/python3", top_ / ".venv/bin/python");
  EXPECT_EQ(fit_of("pypi", {}), std::nullopt);
}

TEST(OwnRegistries, ARepositoryCannotNameAnAddressWithoutALogin) {
  OwnRegistries own;
  EXPECT_EQ(own.add("https://intranet.test/npm/", ""), "https://intranet.test/npm/");
  EXPECT_TRUE(own.registries.empty());
  EXPECT_EQ(own.add("https://ada:p%40ss@files.test/simple", "pip.conf"), "https://files.test/simple");
  ASSERT_EQ(own.registries.size(), 1U);
  EXPECT_EQ(own.registries[0].header, basic_header("ada", "p@ss"));
}

TEST_F(CheckoutTest, AnEditInsideNodeModulesMakesThemDiffer) {
  const CheckoutFiles files = {{"package.json", R"({"dependencies": {"words": "^1.0.0"}})"}};
  write(files);
  write({{"node_modules/words/package.json", R"({"version": "1.1.0"})"},
         {"node_modules/.package-lock.json", "{}"}});
  const auto write_later = [&](const std::string& path) {
    write({{path, ""}});
    fs::last_write_time(top_ / path, fs::file_time_type::clock::now() + std::chrono::minutes(1));
  };
  write_later("node_modules/.cache/babel/output.js");
  EXPECT_EQ(fit_of("npm", files), PackageFit::kMatches);
  write_later("node_modules/words/lib/index.js");
  EXPECT_EQ(fit_of("npm", files), PackageFit::kDiffers);
}

TEST_F(CheckoutTest, PrivatePackagesOfOtherProjectsAreNotLent) {
  write({{"go/cache/download/corp.test/!ada/other/@v/list", ""},
         {"go/corp.test/!ada/other@v1.0.0/go.mod", ""},
         {"go/corp.test/!ada/used@v1.0.0/go.mod", ""},
         {"go/open.test/any@v1.0.0/go.mod", ""},
         {"cargo/registry/cache/corp.test-1/other-1.0.0.crate", ""},
         {"cargo/registry/src/corp.test-1/used-2-1.0.0-rc.1/Cargo.toml", ""},
         {"cargo/registry/src/index.crates.io-1/any-1.0.0/Cargo.toml", ""},
         {"cargo/git/db/cloned-1/config", ""},
         {"cargo/git/checkouts/other-1/file", ""}});
  const NamedTexts variables = {
      {"GOMODCACHE", top_ / "go"}, {"GOPRIVATE", "corp.test/A*"}, {"CARGO_HOME", top_ / "cargo"}};
  // NOLINTBEGIN(concurrency-mt-unsafe): there is one thread
  for (const auto& [name, value] : variables) ::setenv(name.c_str(), value.c_str(), 1);
  const FileTree tree =
      tree_with({{"go.mod", "require corp.test/Ada/used v1.0.0\n"},
                 {"Cargo.toml", ""},
                 {"Cargo.lock", "name = \"used-2\"\nsource = \"git+https://corp.test/cloned.git#1\""}});
  FinishedWork work;
  find_finished_work({{top_}, tree, "", false, [&] { return tree; }, tree}, work);
  std::set<std::string> hidden;
  for (const FinishedFolder& folder : work.folders) hidden.merge(folder.contents(folder.source, {}).hidden);
  for (const auto& [name, value] : variables) ::unsetenv(name.c_str());
  // NOLINTEND(concurrency-mt-unsafe)
  EXPECT_EQ(hidden, (std::set<std::string>{"cache/vcs", "cache/download/corp.test/!ada/other/@v",
                                           "corp.test/!ada/other@v1.0.0",
                                           "cache/corp.test-1/other-1.0.0.crate", "checkouts/other-1"}));
}

TEST(VersionRange, NpmPipAndPoetry) {
  for (const char* range : {"^1.2.0", "~1.4", ">=1.0,<2", "1.x", "*", "~=1.4.0", "==1.4.2", "^0.9 || ^1"})
    EXPECT_EQ(is_in_range("1.4.2", range), true) << range;
  for (const char* range : {"^2", "~1.3.0", ">=1.5", "!=1.4.2", "==1.4.1", "<1.4"})
    EXPECT_EQ(is_in_range("1.4.2", range), false) << range;
  EXPECT_EQ(is_in_range("1.4.2", "github:shop/words"), std::nullopt);
}

}  // namespace
}  // namespace ez::languages

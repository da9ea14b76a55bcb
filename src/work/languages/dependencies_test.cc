#include "languages/dependencies.h"

#include <gtest/gtest.h>

namespace ez::languages {
namespace {

struct DeclaredExample {
  std::string_view path, text, expected;
};

constexpr DeclaredExample kDeclaredExamples[] = {
    {"web/package.json", R"({"scripts": {"a": "b"}, "devDependencies": {"@x/y": "^1"}})", "@x/y ^1;"},
    {"package.json", R"({"dependencies": {"a": "https://u:p@x.org/a.tgz?key=1"}})", "a https://x.org/a.tgz;"},
    {"package.json", "{", ""},
    {"pyproject.toml", "[project]\ndependencies = ['a[b]>=1; os_name']\n[dependency-groups]\ndev = ['c']",
     "a >=1;c ;"},
    {"pyproject.toml", "[tool.poetry.group.dev.dependencies]\na = {version = '1'}", "a 1;"},
    {"requirements/dev.txt", "# x\n-r base.txt\na==1 \\\n  --hash=sha256:0\nb\r\n", "a ==1;b ;"},
    {"setup.cfg", "[options]\ninstall_requires =\n  a>1\n  b\nzip_safe = no\n", "a >1;b ;"},
    {"setup.py", "setup(name='x', install_requires=['a[b]>1', 'c'], extras_require={'t': ['d']})",
     "a >1;c ;d ;"},
    {"go.mod", "module m\nrequire x.org/a v1.0.0\nrequire (\n\tx.org/b v0.1.0\n)\nexclude x.org/c v1.0.0\n",
     "x.org/a v1.0.0;x.org/b v0.1.0;"},
    {"Cargo.toml", "[dependencies]\na = '1'\n[target.'cfg(unix)'.dev-dependencies.b]\npath = 'b'",
     "a 1;b b;"},
    {"Gemfile", "gem 'a', '~> 1'\n# gem 'b'\n", "a ~> 1;"},
    {"composer.json", R"({"require": {"a/b": "1"}})", "a/b 1;"},
    {"mix.exs", R"([{:a, "~> 1"}])", "a ~> 1;"},
    {"a.csproj", R"(<PackageReference Include="A" Version="1" />)", "A 1;"},
    {"pom.xml", "<dependency><artifactId>a</artifactId>\n<version>1</version></dependency>", "a 1;"},
    {"build.gradle", "implementation 'org.x:a:1'", "org.x:a 1;"}};

TEST(Dependencies, AreReadFromEachKindOfList) {
  for (const DeclaredExample& example : kDeclaredExamples) {
    std::string found;
    for (const auto& [name, versions] : dependencies_in(example.path, example.text))
      found += name + " " + *versions.begin() + ";";
    EXPECT_TRUE(lists_dependencies(example.path)) << example.path;
    EXPECT_EQ(found, example.expected) << example.text;
  }
  EXPECT_FALSE(lists_dependencies("my-package.json"));
}

}  // namespace
}  // namespace ez::languages

// What sandboxes get of made-up installations, and what they must not get.
#include "sandbox/tool_files.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <random>
#include <set>

#include "sandbox/test_support.h"
#include "sandbox/tool_system.h"

namespace ez::agents {
namespace {

using ToolTexts = std::vector<std::string>;

// No more of a program than the loader's tables.
std::string made_up_binary(const std::string& runpath = "", const ToolTexts& needed = {}) {
  const auto numbers = [](std::initializer_list<std::uint64_t> values) {
    std::string bytes;
    for (const std::uint64_t value : values) {
      for (unsigned shift = 0; shift < 64; shift += 8) bytes += static_cast<char>(value >> shift);
    }
    return bytes;
  };
  constexpr std::uint64_t kAddress = 0x400000, kTable = 64 + 2 * 56;
  std::string strings = runpath + '\0', table = numbers({29, 0});
  for (const std::string& name : needed) {
    table += numbers({1, strings.size()});
    strings += name + '\0';
  }
  table += numbers({5, kAddress + kTable + table.size() + 32, 0, 0});
  return "\177ELF\2\1" + std::string(26, '\0') + numbers({64, 0, 0, 2}) +
         numbers({1, 0, kAddress, 0, 100'000, 0, 0}) + numbers({2, kTable, 0, 0, table.size(), 0, 0}) +
         table + strings;
}

// NOLINTBEGIN(concurrency-mt-unsafe): these tests have one thread
class ToolFiles : public testing::Test {
 protected:
  void SetUp() override {
    for (const char* name : {"HOME", "PATH"}) kept_.emplace(name, std::getenv(name) ? std::getenv(name) : "");
    ::setenv("HOME", at("home").c_str(), 1);
    ::setenv("PATH", (at("home/bin") + ":" + at("home/other") + ":/usr/bin:/bin").c_str(), 1);
    files({"home/.ssh/id", "home/notes"});
  }
  void TearDown() override {
    for (const auto& [name, value] : kept_) ::setenv(name.c_str(), value.c_str(), 1);
  }

  [[nodiscard]] std::string at(const std::string& name) const { return dir_ / name; }
  void files(const ToolTexts& names) {
    for (const std::string& name : names) spill(at(name), "made up");
  }
  std::string program(const std::string& name, const std::string& bytes = made_up_binary()) {
    spill(at(name), bytes);
    std::filesystem::permissions(at(name), static_cast<std::filesystem::perms>(0755));
    return at(name);
  }
  // ROOT stands for the folder of the test.
  std::string wrapper(const std::string& name, std::string text) {
    for (std::size_t found = 0; (found = text.find("ROOT/")) != std::string::npos;)
      text.replace(found, 4, dir_.path());
    return program(name, "#!/bin/sh\n" + text + "\n");
  }
  std::string link(const std::string& name, const std::string& target) {
    std::filesystem::create_directories(std::filesystem::path(at(name)).parent_path());
    std::filesystem::create_symlink(target, at(name));
    return at(name);
  }
  std::string compiler(const std::string& top) {
    files({top + "/libexec/gcc/x-linux/9/cc1", top + "/lib/gcc/x-linux/9/crt.o", top + "/x-linux/bin/as",
           top + "/etc/token"});
    return program(top + "/bin/x-gcc");
  }

  // The shown paths in the folder of the test, in order.
  [[nodiscard]] std::string shown(const ToolView& view) const {
    std::string out;
    for (const std::string& path : std::set(view.shown.begin(), view.shown.end())) {
      if (path.starts_with(at(""))) out += (out.empty() ? "" : " ") + path.substr(at("").size());
    }
    return out;
  }
  std::string shown_for(const std::string& tool) {
    view_ = {};
    show_tool_files(tool, view_);
    return shown(view_);
  }

  TempDir dir_;
  ToolView view_;
  std::map<std::string, std::string> kept_;
};
// NOLINTEND(concurrency-mt-unsafe)

constexpr const char* kMadeUpGcc = "opt/gcc/bin opt/gcc/lib opt/gcc/libexec opt/gcc/x-linux";

TEST_F(ToolFiles, ALinkBringsTheLibrariesThatItsProgramLoads) {
  program("opt/kit/bin/cmake",
          made_up_binary("$ORIGIN/../lib:" + at("home"), {"libuv.so.1", "libc.so.6", "notes"}));
  program("opt/kit/lib/libuv.so.1.0", made_up_binary("", {"libz.so", "../etc/other.so"}));
  link("opt/kit/lib/libuv.so.1", "libuv.so.1.0");
  for (const char* name : {"lib/libz.so", "lib/libunused.so", "etc/other.so"})
    program(std::string("opt/kit/") + name);
  files({"opt/kit/share/cmake-9.9/Modules/a"});
  link("home/bin/cmake", link("home/versions/cmake", "../../opt/kit/bin/cmake"));
  EXPECT_EQ(shown_for(at("home/bin/cmake")),
            "opt/kit/bin opt/kit/lib/libuv.so.1 opt/kit/lib/libz.so opt/kit/share");
}

TEST_F(ToolFiles, ACondaEnvironmentComesWithoutItsSettingsAndOtherEnvironments) {
  files({"home/c/conda-meta/history", "home/c/lib/a", "home/c/.condarc", "home/c/envs/a/b",
         "home/c/etc/conda/a", "home/c/ssl/cacert.pem", "home/c/ssl/private/key"});
  EXPECT_EQ(shown_for(program("home/c/bin/make")), "home/c/bin home/c/lib home/c/ssl/cacert.pem");
}

TEST_F(ToolFiles, TheLibrariesAreThoseThatTheRealLoaderOpensAndTheirNamesakes) {
  spill(at("build.sh"), "export PATH=" + kept_["PATH"] + R"(
    mkdir -p kit/bin kit/lib kit/deep kit/later
    library() { echo "$2" | cc -xc - -shared -fPIC -o kit/$1 "${@:3}"; }
    library deep/libb.so 'int b(void) { return 0; }'
    library lib/liba.so 'int b(void); int a(void) { return b(); }' -Lkit/deep -lb -Wl,-rpath,'$ORIGIN/../deep'
    library lib/libunused.so 'int c;'
    cp kit/lib/liba.so kit/later
    echo 'int a(void); int main(void) { return a(); }' |
      cc -xc - -o kit/bin/tool -Lkit/lib -la -Wl,$1,-rpath,'$ORIGIN/../lib':$PWD/kit/later
    ldd kit/bin/tool | grep -o "$PWD/[^ ]*" | xargs realpath -s | sort | cut -c$((${#PWD} + 2))- | xargs)");
  for (const std::string tags : {"--enable-new-dtags", "--disable-new-dtags"}) {
    const std::string loaded = user_shell(dir_.path(), "bash -e build.sh " + tags);
    EXPECT_EQ(loaded, "kit/deep/libb.so kit/lib/liba.so");
    EXPECT_EQ(shown_for(at("kit/bin/tool")),
              "kit/bin/tool kit/deep/libb.so kit/later/liba.so kit/lib/liba.so");
  }
}

TEST_F(ToolFiles, WrappersAreReadAsTheRealShellRunsThem) {
  compiler("opt/gcc");
  program("opt/gcc/bin/x-gcc", "#!/bin/sh\necho reached\n");
  for (const char* text : {
           R"(exec ROOT/opt/gcc/bin/x-gcc --sysroot=/ "$@")",
           R"('ROOT/opt/gcc/bin/x-gcc' "$@" 2>&1)",
           "TOP=${GCC_TOP:-ROOT/opt/gcc} # the newest\nexec \\\n  \"${TOP}/bin/x-gcc\" \"$@\"",
           R"x(exec "$(dirname "$(readlink -f "$0")")/../opt/gcc/bin/x-gcc" "$@")x",
           R"x(top=$(CDPATH= cd -- "$(dirname "${BASH_SOURCE[0]}")/.." && pwd); $top/opt/gcc/bin/x-gcc $*)x",
           "here=`dirname $0`\ncase $OS in win*) here=`cygpath $here`;; esac\nexec "
           "$here/../opt/gcc/bin/x-gcc",
           R"(exec "${0%/*}/../opt/gcc/bin/x-${0##*/}" "$@")",
           R"(if true; then exec -a cc env LANG=C nice -n 5 ROOT/opt/gcc/bin/x-gcc "$@"; fi)",
           "export PATH=ROOT/opt/gcc/bin:$PATH\nexec x-gcc \"$@\"",
       }) {
    EXPECT_EQ(shown_for(wrapper("w/gcc", text)), std::string(kMadeUpGcc) + " w/gcc") << text;
    EXPECT_EQ(user_shell(dir_.path(), "bash " + at("w/gcc")), "reached") << text;
  }
}

TEST_F(ToolFiles, WhatAScriptOnlyMentionsStaysHidden) {
  compiler("opt/gcc");
  program("home/deploy");
  files({"home/data.py", "home/.env"});
  for (const char* text : {
           "exec /bin/true --hook ROOT/home/deploy ROOT/opt/gcc/bin/x-gcc \"$@\"",
           "# exec ROOT/home/deploy\necho 'exec ROOT/home/deploy' \"$@\"; test -x ROOT/home/deploy",
           "cat <<'END'\nexec ROOT/home/deploy\nEND",
           ". ROOT/home/.env; KEY=$(ROOT/home/deploy); exec > ROOT/home/deploy",
           "exec ROOT/home/notes; exec ROOT/home/.ssh; exec \"$UNKNOWN\"ROOT/home/deploy",
           "exec python3 -m tool ROOT/home/data.py; exec node --env-file ROOT/home/.env a.js "
           "ROOT/home/data.py",
           "LD_LIBRARY_PATH=ROOT/home exec /bin/true",
       })
    EXPECT_EQ(shown_for(wrapper("w/cc", text)), "w/cc") << text;
}

TEST_F(ToolFiles, WrappersOfWrappersAndLinksBetweenThemAreFollowed) {
  link("opt/latest", compiler("opt/gcc"));
  link("b/cc", wrapper("c/cc", "exec ROOT/opt/latest \"$@\""));
  EXPECT_EQ(shown_for(wrapper("a/cc", "exec ROOT/b/cc \"$@\"")), "a/cc c/cc " + std::string(kMadeUpGcc));
  EXPECT_EQ(view_.links, (std::map<std::string, std::string>{{at("b/cc"), at("c/cc")},
                                                             {at("opt/latest"), at("opt/gcc/bin/x-gcc")}}));
}

TEST_F(ToolFiles, ALinkedFolderInAShownOneLeadsToItsProgram) {
  compiler("opt/gcc");
  link("opt/current", "gcc");
  link("sdk/lib/cc", at("opt/current"));
  shown_for(wrapper("sdk/bin/sdk", "exec ROOT/sdk/lib/cc/bin/x-gcc"));
  EXPECT_EQ(view_.links, (std::map<std::string, std::string>{{at("opt/current"), "gcc"}}));
  EXPECT_TRUE(view_holds(view_, at("opt/gcc/bin/x-gcc")));
  EXPECT_FALSE(view_holds(view_, at("opt/gcc/etc/token")));
}

TEST_F(ToolFiles, AnotherNameOfAnInstallationStaysALink) {
  compiler("opt/gcc");
  program("opt/gcc/lib/libx.so");
  link("home/versions/16", at("opt/gcc"));
  shown_for(program("w/tool", made_up_binary(at("home/versions/16/lib"), {"libx.so"})));
  show_tool_files(wrapper("w/gcc", "exec ROOT/home/versions/16/bin/x-gcc"), view_);
  EXPECT_EQ(shown(view_), std::string(kMadeUpGcc) + " w/gcc w/tool");
  EXPECT_EQ(view_.links, (std::map<std::string, std::string>{{at("home/versions/16"), "../../opt/gcc"}}));
}

TEST_F(ToolFiles, AnInterpreterGetsItsScript) {
  files({"opt/lint/lint.jar", "opt/lint/token", "home/data.jar"});
  EXPECT_EQ(shown_for(wrapper("w/lint", "exec java -Xmx1g -jar ROOT/opt/lint/lint.jar ROOT/home/data.jar")),
            "opt/lint/lint.jar w/lint");
}

TEST_F(ToolFiles, AnUnknownToolGetsWhatHasItsName) {
  files({"opt/swig-4.3/share/a", "opt/swig-4.3/etc/token", "home/p/share/swig/a", "home/p/share/swigger/a",
         "home/p/bin/other"});
  EXPECT_EQ(shown_for(program("opt/swig-4.3/bin/swig")), "opt/swig-4.3/bin opt/swig-4.3/share");
  EXPECT_EQ(shown_for(program("home/p/bin/swig")), "home/p/bin/swig home/p/share/swig");
}

TEST_F(ToolFiles, TheHomeFolderAndItsLocalPrefixAreNoInstallations) {
  for (const std::string top : {"home", "home/.local"}) {
    files({top + "/conda-meta/history", top + "/share/gcc/token", top + "/lib/gcc/a", top + "/lib/other/a"});
    program(top + "/lib/libisl.so");
    EXPECT_EQ(shown_for(program(top + "/bin/gcc", made_up_binary("$ORIGIN/../lib", {"libisl.so"}))),
              top + "/bin/gcc " + top + "/lib/gcc " + top + "/lib/libisl.so");
  }
}

TEST_F(ToolFiles, APartThatLinksToPersonalFilesStaysHidden) {
  files({"home/.local/share/token"});
  link("opt/gcc/share", at("home/.local/share"));
  link("opt/gcc/include", at("home"));
  EXPECT_EQ(shown_for(compiler("opt/gcc")), kMadeUpGcc);
}

TEST_F(ToolFiles, AProjectThatHoldsAScriptGivesOnlyTheScript) {
  files(
      {"home/a/shop/.git/HEAD", "home/a/shop/lib/clang/a", "home/b/shop/Gemfile", "home/b/shop/lib/shop/a"});
  EXPECT_EQ(shown_for(wrapper("home/a/shop/bin/clang", "")), "home/a/shop/bin/clang");
  EXPECT_EQ(shown_for(wrapper("home/b/shop/bin/shop", "")), "home/b/shop/bin/shop");
}

TEST_F(ToolFiles, AWrapperFindsItsInstallationInThePersonsHomeAndNothingElseThere) {
  compiler("home/gcc");
  wrapper("home/bin/cc", R"(TOP=~/gcc; exec "$HOME"/gcc/bin/x-gcc -B${HOME}/gcc/lib -o $HOME/.cache/a "$@")");
  const auto view = ToolChains().view();
  EXPECT_EQ(view->programs.at("cc"), at("home/bin/cc"));
  const std::string home = at("home");
  EXPECT_EQ(view->scripts.at(at("home/bin/cc")), "#!/bin/sh\nTOP=" + home + "/gcc; exec \"" + home +
                                                     "\"/gcc/bin/x-gcc -B" + home +
                                                     "/gcc/lib -o $HOME/.cache/a \"$@\"\n");
}

TEST_F(ToolFiles, AVersionManagerOrACompilerCacheGivesWayToTheNextProgram) {
  program("home/.local/bin/mise");
  wrapper("home/bin/ninja", R"(exec "$HOME/.local/bin/mise" x ninja -- ninja "$@")");
  link("home/bin/cc", program("opt/ccache"));
  for (const std::string name : {"ninja", "cc"}) {
    const std::string next = program("home/other/" + name);
    EXPECT_EQ(ToolChains().find(name), next);
  }
}

TEST_F(ToolFiles, AProgramThatAWrapperFindsOnPathIsOnThePathOfTasks) {
  wrapper("home/bin/cc", "exec my-cc \"$@\"");
  wrapper("home/other/my-cc", "exec my-gcc \"$@\"");
  link("home/other/my-gcc", compiler("opt/gcc"));
  program("home/other/unused");
  const auto view = ToolChains().view();
  EXPECT_EQ(shown(*view), "home/bin/cc home/other/my-cc " + std::string(kMadeUpGcc));
  EXPECT_EQ(view->links.at("/ez/tools/my-gcc"), at("opt/gcc/bin/x-gcc"));
}

TEST_F(ToolFiles, AScriptForSeveralToolsIsStartedByTheNameOfEach) {
  compiler("opt/gcc");
  link("home/bin/gcc", wrapper("w/any", R"x(exec ROOT/opt/gcc/bin/x-"$(basename "$0")" "$@")x"));
  const auto view = ToolChains().view();
  EXPECT_EQ(shown(*view), std::string(kMadeUpGcc) + " w/any");
  EXPECT_TRUE(view->scripts.at("/ez/tools/gcc").contains(at("home/bin/gcc")));
  EXPECT_EQ(view->links.at(at("home/bin/gcc")), at("w/any"));
}

TEST_F(ToolFiles, TheStampChangesWithTheProgramBehindAWrapper) {
  const std::string cc = wrapper("w/cc", "exec " + compiler("opt/gcc"));
  shown_for(cc);
  const std::string before = view_.stamp;
  program("opt/gcc/bin/x-gcc", made_up_binary("newer"));
  shown_for(cc);
  EXPECT_NE(view_.stamp, before);
}

TEST_F(ToolFiles, OtherProgramsOfTheSystemGetOnlyWhatAllUsersMayRead) {
  link("system/gcov", compiler("opt/gcc"));
  link("system/mine", compiler("home/gcc"));
  link("system/closed", compiler("closed/gcc"));
  link("system/built", program("checkout/build/tool"));
  wrapper("system/wrapped", "exec " + program("opt/tool"));
  files({"checkout/.git/HEAD"});
  user_shell(dir_.path(), "chmod -R go+rX . && chmod 700 closed");
  for (const bool only_links : {true, false}) {
    ToolView view;
    view.shown = {at("system")};
    show_files_behind_folder(at("system"), only_links, view);
    EXPECT_EQ(shown(view), std::string(kMadeUpGcc) + (only_links ? "" : " opt/tool") + " system");
  }
}

TEST_F(ToolFiles, CirclesAndLongChainsEnd) {
  EXPECT_EQ(shown_for(link("w/self", "self")), "");
  wrapper("w/b", "exec ROOT/w/a");
  EXPECT_EQ(shown_for(wrapper("w/a", "exec ROOT/w/b")), "w/a w/b");
  for (int i = 0; i < 100; ++i) wrapper("w/" + std::to_string(i), "exec ROOT/w/" + std::to_string(i + 1));
  shown_for(at("w/0"));
  EXPECT_LE(view_.shown.size(), 64U);
}

TEST_F(ToolFiles, DamagedFilesGiveNothing) {
  const ToolTexts pieces = {"$(",    "${",       "`",     "\"", "'",  ")", "}",
                            "<<E\n", "a=$a$a$0", "exec ", "\\", "\n", "$", ":-"};
  std::mt19937 random(1);  // NOLINT(cert-msc51-cpp): the same files each time
  for (int i = 0; i < 300; ++i) {
    std::string text, binary = made_up_binary("$ORIGIN", {"a"});
    for (int k = 0; k < i; ++k) text += pieces[random() % (1 + i % pieces.size())];
    EXPECT_EQ(shown_for(wrapper("w/a", text)), "w/a") << text;
    for (int k = 0; k < 4; ++k) binary[6 + random() % (binary.size() - 6)] = static_cast<char>(random());
    EXPECT_EQ(shown_for(program("w/a", binary.substr(0, i % 2 == 0 ? i : binary.size()))), "w/a") << i;
  }
}

}  // namespace
}  // namespace ez::agents

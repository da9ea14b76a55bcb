// Java and the other languages of the JVM, with Maven or Gradle.
#include "languages/ecosystem.h"
#include <algorithm>
#include <charconv>
#include "base/re2_text.h"
#include "languages/jvm/products.h"
#include "languages/jvm/registries.h"
#include "languages/text.h"

namespace ez::languages::jvm {
namespace {

constexpr std::string_view kJvmManifests =
    "pom.xml build.gradle.kts build.gradle settings.gradle.kts settings.gradle";

std::optional<Project> detect_jvm(const FileTree& folder) {
  const std::string known_by = folder.first(kJvmManifests);
  if (known_by.empty()) return std::nullopt;
  const bool maven = known_by == "pom.xml";
  const char* program = maven ? "mvn" : "gradle";
  const std::string wrapper = program + std::string("w");
  const std::string start = folder.has(wrapper) ? "./" + wrapper : program;
  Project out = tested_by("Java", known_by, program, {start + (maven ? " -q test" : " test")});
  if (folder.has(wrapper)) out.programs = {"java"};
  out.verify = start + (maven ? " -B --offline -q test" : " --offline --no-daemon test");
  return out;
}

// Whether a line of the commands starts that program with one of these goals.
bool asks_for_goal(std::string_view commands, std::string_view program,
                   std::initializer_list<const char*> goals) {
  for (const std::string_view line : lines_of(commands)) {
    const std::size_t at = line.find(program);
    const auto follows = [&](const char* goal) { return line.find(goal, at) != std::string::npos; };
    if (std::any_of(goals.begin(), goals.end(), follows)) return true;
  }
  return false;
}

// The goals of that form in the steps that start `program`, each after a blank.
std::string goals_in_steps(std::string_view steps, std::string_view program, const RE2& form) {
  std::string goals;
  for (const std::string_view line : lines_of(steps)) {
    if (!contains(line, program)) continue;
    for (const std::string_view word : words_of(line.substr(line.find(program)), " ")) {
      if (RE2::FullMatch(re2_text(word), form) && !is_listed(goals, word)) goals.append(" ").append(word);
    }
  }
  return goals;
}

// Maven and Gradle load plugins and test runners only when they use them, so the tests run once. What was
// compiled is removed again: the environment then holds for every tree with the same build files.
std::optional<Installer> java_installer(const InstallPlace& place) {
  const FileTree& files = place.files;
  const std::string file = files.first(kJvmManifests.substr(kJvmManifests.find(' ')));
  const bool by_gradle =
      !file.empty() && contains(place.commands, "gradle") && !contains(place.commands, "mvn");
  if (files.has("pom.xml") && !by_gradle) {
    const bool wrapper = files.has("mvnw");
    const std::string goal = asks_for_goal(place.commands, "mvn", {" package", " verify", " install"})
                                 ? "verify -Dgpg.skip -Dmaven.javadoc.skip"
                                 : "test";
    Installer out{"pom.xml", false, wrapper ? "java" : "mvn", "maven", "the packages of Maven"};
    // Their default plugins differ, so `mvn` gets its own where the commands use it beside a wrapper.
    std::vector<std::string> programs = {wrapper ? "sh ./mvnw" : "mvn"};
    if (wrapper && place.commands.find("mvn ") != std::string_view::npos) programs.emplace_back("mvn");
    // This phase reads only the POMs. Linters run in `validate`, and would tie the setup to every source.
    out.setup = "{ " + programs[0] + " -B -q pre-clean || true; }";
    // That plugin cannot read the worktree of a sandbox, and would fail every build.
    out.with_packages = "true";
    if (files.says("pom.xml", "git-commit-id")) {
      out.with_packages = R"(echo 'MAVEN_OPTS="$MAVEN_OPTS -Dmaven.gitcommitid.skip=true"' >> ~/.mavenrc)";
      out.setup = out.with_packages + " && " + out.setup;
    }
    static const RE2 kPluginGoal(R"(\w[\w.:-]*:[\w-]*(?:check|validate|report|lint)\w*)");
    std::string plugins = goals_in_steps(place.steps, "mvn", kPluginGoal);
    if (spring_boot_product(files)) plugins += " spring-boot:help";
    for (const std::string_view plugin : words_of(plugins, " "))
      out.build +=
          (out.build.empty() ? "" : "\n") + programs[0] + " -B -q " + std::string(plugin) + " || true";
    // The steps' own goals and profiles load more plugins.
    static const RE2 kStep(R"((?m)(?:^|&& )((?:mvn|\./mvnw) [\w .,:=/!@+-]*))");
    re2::StringPiece steps(place.steps);
    for (std::string line; RE2::FindAndConsume(&steps, kStep, &line);) {
      if (!contains(line, "--offline") && !has_match(line, "deploy|release:"))
        out.build += (out.build.empty() ? "" : "\n") + line + " -DskipTests -Dmaven.install.skip || true";
    }
    for (const std::string& program : programs) {
      out.build += (out.build.empty() ? "" : "\n") + program + " -B " + goal +
                   " -Dmaven.test.failure.ignore=true || true\n" + program + " -B -q clean || true";
    }
    // A `target` that the setup leaves is kept out of commits, also where .gitignore does not name it.
    out.build += R"sh(
find . -name pom.xml ! -path '*/src/*' -exec sh -c 'mkdir -p "${1%/*}/target"' sh {} ';')sh";
    return out;
  }
  if (file.empty()) return std::nullopt;
  const bool wrapper = files.has("gradlew") && place.commands.find("gradle ") == std::string_view::npos;
  const std::string gradle =
      std::string(wrapper ? "bash gradlew" : "gradle") + " --no-daemon --console=plain";
  const char* goal = asks_for_goal(place.commands, "gradle", {" build", " check"}) ? " build" : " test";
  Installer out{file, false, wrapper ? "java" : "gradle", "maven", "the packages of Gradle"};
  out.setup = gradle + " -q help > /dev/null";
  static const RE2 kCheckTask(
      R"([\w:]*(?:Check|checkstyle|checkFormat|detekt|pmd|spotbugs|[lL]int|jacoco)\w*)");
  const std::string tasks =
      goals_in_steps(place.steps, "gradle", kCheckTask) + (spring_boot_product(files) ? " bootJar" : "");
  if (!tasks.empty()) out.build = gradle + " --continue" + tasks + " || true\n";
  out.build += gradle + " --continue" + goal + " || true\n" + gradle + " -q clean || true";
  return out;
}

bool keeps_jvm_settings(const ManifestChange& change) {
  static const RE2 kMaven(R"((?s)<dependencies>.*?</dependencies>|<version>[^<]*</version>|\s+)");
  static const RE2 kGradle(R"((?m)^[ \t]*(?:api|\w*(?:mplementation|ompileOnly|untimeOnly))\b[^;{\n]*\n)");
  std::string before(change.before), after(change.after);
  for (std::string* text : {&before, &after})
    RE2::GlobalReplace(text, change.name == "pom.xml" ? kMaven : kGradle, "");
  return before == after;
}

// Whole classes: the names of methods in a report need not be those in the source.
std::string maven_test_options(const TestList& only) {
  static const RE2 kClass(R"((?:\w+\.)*([A-Z]\w*)(?:\$[\w$]+)?)");
  std::string names;
  for (const TestResult& test : only) {
    std::string name;
    if (!RE2::FullMatch(test.suite, kClass, &name) || names.size() > kMaxSelectionBytes) return "";
    if (!("," + names).ends_with("," + name)) names += (names.empty() ? "" : ",") + name;
  }
  return names.empty()
             ? ""
             : " -Dtest=" + names + " -DfailIfNoTests=false -Dsurefire.failIfNoSpecifiedTests=false";
}

std::optional<RunnerOptions> maven_options(const RunnerCommand& command) {
  static const RE2 kOtherMavenUse(R"(test=|verify|install|integration-test|\$)");
  if (command.words[0] != "mvn" && command.words[0] != "./mvnw") return std::nullopt;
  RunnerOptions out;
  if (command.goes_on) out.options = " -Dmaven.test.failure.ignore=true";
  // In later phases, -Dtest would hand Failsafe's tests to Surefire.
  if (std::ranges::count(command.words, "test") > 0 &&
      !RE2::PartialMatch(re2_text(command.line), kOtherMavenUse))
    out.options += maven_test_options(command.only);
  return out;
}

// Only the totals; the tests are in its JUnit reports.
class MavenLines final : public ResultLines {
 public:
  using ResultLines::ResultLines;
  void read(std::string_view line) override;
};

void MavenLines::read(std::string_view line) {
  if (out_.results.tests.empty() && line.ends_with("] No tests to run.")) output_.built = true;
  if (!line.starts_with('[') && !line.starts_with("Tests run: ")) return;
  static const RE2 kTotal(
      R"(Tests run: (\d+), Failures: (\d+), Errors: (\d+), Skipped: \d+(?:, Flakes: \d+)?$)");
  static const RE2 kCrash(R"(^\[ERROR\].*(?:forked VM|forked process|in the fork))");
  std::size_t ran = 0, failures = 0, errors = 0;
  if (RE2::PartialMatch(re2_text(line), kTotal, &ran, &failures, &errors)) {
    output_.filed_failures += failures + errors;
    output_.filed_tests += ran;
    out_.reported = true;
  }
  if (line == "[INFO] No tests to run.") out_.reported = true;
  if (RE2::PartialMatch(re2_text(line), kCrash)) out_.results.unfinished = true;
}

std::optional<Mutant> pit_mutant(const Value& mutation) {
  const std::string_view status = mutation.string_or("status", ""),
                         line = mutation.string_or("lineNumber", "");
  Mutant out{std::string(mutation.string_or("mutatedClass", "")), 0, is_listed("KILLED TIMED_OUT", status),
             std::string(mutation.string_or("description", "")), true};
  if (!out.killed && !is_listed("SURVIVED NO_COVERAGE", status)) return std::nullopt;
  std::ranges::replace(out.path, '.', '/');
  out.path.erase(out.path.rfind('/') + 1).append(mutation.string_or("sourceFile", ""));
  std::from_chars(line.data(), line.data() + line.size(), out.line);
  return out;
}

}  // namespace

std::vector<Ecosystem> ecosystems() {
  Ecosystem out;
  out.commands = command_rules();
  out.manifests = kJvmManifests;
  out.detect = detect_jvm;
  out.registry = "maven";
  out.checkout.registries = read_maven_registries;
  out.dependency_lists = {{R"(pom\.xml)", "", R"((?s)<artifactId>([^<]+)(?:.*?<version>([^<]*))?.*)",
                           "(?s)<dependency>(.*?)</dependency>"},
                          {R"(build\.gradle(?:\.kts)?|libs\.versions\.toml)", "",
                           R"(["']([a-z][\w.-]*:[a-zA-Z][\w.-]*)(?::([^"'\s]+))?["'])"}};
  out.products = {{ProductKind::kFramework, spring_boot_product}};
  out.is_package = [](const FileTree&) { return false; };

  out.installer = java_installer;
  out.install_settings = out.protected_locks = "gradle.lockfile";
  out.installed = "target .gradle";

  out.generated_files = ".gradle/ /target/";
  out.test_settings = ".mvn/ mvnw gradlew";
  out.protected_manifests = "pom.xml build.gradle*";
  out.keeps_settings = keeps_jvm_settings;

  out.runner_options = maven_options;
  out.shared_state = R"(\bSystem\.setProperty\(|\.setDefault\(|\bstatic \{|@(?:Configuration|Component)\b)"
                     R"(|\b[A-Z]\w*\.\w+ *=[^=])";
  out.result_lines = {make_lines<MavenLines>};
  out.before_stack = "\n\tat ";
  out.report_folders = "target|(?:surefire|failsafe)-reports";
  out.reports_in_modules = "mvn|gradle";
  out.test_commands = "(?:mvn|gradlew?) test";
  out.mutation_tools = {
      {"target/pit-reports/mutations.xml build/reports/pitest/mutations.xml", "mutations", pit_mutant}};
  out.runs_no_tests = R"(skipTests|test\.skip|mvn[^;&\n]*\|\| *(?:true|:))";
  out.build_failures = "COMPILATION ERROR|Compilation fail";

  out.programs = "java javac mvn gradle kotlinc sbt";
  out.tools = {{"java", "java", "-version", 1, ".java-version",
                [] {
                  return Paths{own_variable("HOME") + "/.jdks", "/usr/lib/jvm"};
                }},
               {"mvn", "maven", "", 1},
               {"gradle", "gradle", "", 1}};
  out.tools.front().home_variable = "JAVA_HOME";
  // Without Maven's conf/settings.xml and Gradle's init.d.
  out.installations = {{"lib/jvm.cfg", "bin lib conf include jmods release"},
                       {"jre/lib/rt.jar", "bin lib jre include release"},
                       {"bin/m2.conf", "bin boot lib conf/logging"},
                       {"lib/gradle-*", "bin lib"},
                       {"lib/kotlin-*", "bin lib build.txt"},
                       {"bin/sbt-launch.jar", "bin"}};
  return {out};
}

}  // namespace ez::languages::jvm

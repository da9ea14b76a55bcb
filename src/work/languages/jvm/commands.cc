// Maven, Gradle and sbt.
#include "languages/commands.h"
#include "languages/text.h"

namespace ez::languages::jvm {
namespace {

// Reads it as one offline command for each goal. Packaging counts as its tests.
std::optional<Expansion> offline_goals(Invocation call) {
  const bool maven = contains(call.word(0), "mvn");
  const std::string options = maven ? " -B --offline -q" : " --offline --no-daemon";
  if (call.rest(1).starts_with(options)) return std::nullopt;
  const bool skips_tests = has_match(
      call.rest(1), R"(-D ?(skipTests|maven\.test\.skip)(=true)?( |$)|(-x|--exclude-task) :?(test|check)\b)");
  for (const std::string& path : call.take_values("-f --file -p --project-dir"))
    call.folder = folder_after(call.folder, path.ends_with(".xml") ? path + "/.." : path);
  call.take_values("-s --settings -P -D -T -pl --projects --activate-profiles -x --exclude-task --tests");
  const std::string program = maven ? "mvn" : "gradle";
  const std::string start =
      (call.files().has(program + "w") ? "./" + program + "w" : program) + options + " ";
  Expansion out{.replaces = true};
  std::vector<std::string> goals = call.operands();
  if (goals.empty() && maven && !call.take_flag("-v --version -version"))
    goals = {"test"};  // its defaultGoal
  for (std::string goal : goals) {
    const bool has_more_tests = is_listed("verify install", goal) &&
                                call.files().says("pom.xml", "maven-failsafe-plugin") &&
                                !call.files().says("pom.xml", "testcontainers");
    if (is_listed("test package integration-test verify install build check", goal))
      goal = skips_tests ? "compile" : has_more_tests ? "verify" : "test";
    if (!maven && goal == "test" && call.files().has("pom.xml"))  // the installer prefers Maven
      out.scripts.push_back({"mvn test", call.folder});
    else if (!goal.empty() && !contains(goal, "connected"))
      out.scripts.push_back({start + goal, call.folder});
  }
  return out;
}

}  // namespace

CommandRules command_rules() {
  using enum ToolRole;
  CommandRules out{"java", "*.java *.kt *.kts *.scala *.groovy *.gradle *.properties pom.xml resources/"};
  out.tools = {
      {kPublish, R"(mvnw? .*(?:deploy|release:\w+|jib:build)|gradlew? .*\b(?:publish\w*|jib))"},
      {kTest, R"(mvnw? .* (?:test|verify)$|gradlew? .*[ :](?:test\w*|\w+Test)$|sbt(?: .*)? \+?test)"},
      {kFormat,
       "mvnw? .* (?:spotless|fmt|formatter|prettier|spring-javaformat):(?:check|validate)"
       R"(|gradlew? .*[ :](?:(?:spotless|ktfmt)\w*Check|checkFormat)|sbt .*scalafmtCheck\w*)"},
      {kLint,
       "mvnw? .* (?:checkstyle|pmd|spotbugs|ktlint|detekt):check"
       R"(|gradlew? .*[ :](?:checkstyle\w*|pmd\w*|spotbugs\w*|ktlint\w*Check|detekt\w*)"
       R"(|lint\w*)|ktlint)"},
      {kCompile, R"((?:mvnw?|gradlew?) .*[ :](?:(?:test-)?compile\w*|assemble\w*|jar)$)"},
      {kHarmless, "javac? -version"},
      {kCompile, "javac|jar"},
      {kLeftOut,
       R"((?:mvnw?|gradlew?) .* (?:clean|site|dependenc\S+|\S*(?:[rR]eport|sonar|coveralls|wrapper)\S*)$)"}};
  out.needs = {{R"(\b(?:mvn|gradle)w? .*[ :](?:sonar|sonarqube|coveralls)\b)", "needs the network"}};
  out.runners = {{"mvn mvnw gradle gradlew", offline_goals}};
  return out;
}

}  // namespace ez::languages::jvm

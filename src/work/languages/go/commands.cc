// The tools of Go.
#include "languages/commands.h"

namespace ez::languages::go {

CommandRules command_rules() {
  using enum ToolRole;
  CommandRules out{"go", "*.go go.mod go.sum go.work *.sql *.tmpl testdata/"};
  out.wrappers = {{"(?:richgo test|gotest) ", "go test "},
                  {R"((?:go tool |go run \S*/)?gotestsum.*? -- )", "go test "},
                  {R"((?:go run \S*/|\S*bin/)golangci-lint\S* )", "golangci-lint "}};
  out.launchers = R"(go tool |godotenv(?: -o| -f[ =]\S+)* )";
  out.tools = {
      {kLeftOut, "go (?:install|get|mod (?:download|vendor|verify)|work|env)|cover|goveralls"},
      {kMeasures, R"(go test.* -fuzz(?:=\S+)?|go test.* -bench\S*.* -run\S*|go test.* -run.* -bench\S*)"},
      {kBuild, "go test.* -c"},
      {kSubset, R"(go test.* -bench\S*)"},
      {kNeedsNetwork, R"(govulncheck|go run \S+@\S+)"},
      {kTest, R"(go test.* -tags\S*)"},
      {kSubset, R"(go test.* -run\S*)"},
      {kTest, "go test|gotestsum|ginkgo"},
      {kRewrite, "go fmt|(?:gofmt|gofumpt|goimports).* -w"},
      {kFormat, R"((?:.*[ (`])?(?:gofmt|gofumpt|goimports)(?: -\w)* -[ld]|golangci-lint fmt.* (?:-d)"
                "|--diff)"},
      {kLint, "go vet|golangci-lint run|staticcheck|revive|golint|gosec|errcheck|ineffassign"},
      {kBuild, "go build"},
      {kHarmless, "go (?:list|version|clean)"}};
  out.changes = {
      {R"( --?(?:coverprofile|covermode|coverpkg)[ =]\S+| -(?:json|failfast)\b)", ""},
      {"^gotestsum.*", "go test ./..."},
      {R"(^(?:.*[ (`])?(gofmt|gofumpt|goimports)(?: -\w)* -[ld].*)", R"(! \1 -l . | grep -v '^vendor/')"},
      {R"( --fix\b| --new-from-\S+(?: [^-. ]\S*)?)", ""}};
  out.actions = {{"golangci/golangci-lint-action", "golangci-lint run ${{ inputs.args }}"},
                 {"reviewdog/action-golangci-lint", "golangci-lint run"},
                 {"dominikh/staticcheck-action", "staticcheck ./..."},
                 {"golang/govulncheck-action", "govulncheck ./..."},
                 {"robherley/go-test-action", "go test ${{ inputs.testArguments || './...' }}"}};
  return out;
}

}  // namespace ez::languages::go

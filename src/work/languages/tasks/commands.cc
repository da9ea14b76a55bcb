// Tools and task runners that belong to no language.
#include "languages/commands.h"
#include "languages/tasks/task_runners.h"

namespace ez::languages::tasks {

CommandRules command_rules() {
  using enum ToolRole;
  CommandRules out{"repository", "*.md *.yml *.yaml *.toml *.proto *.sql Dockerfile*"};
  out.wrappers = {{R"((?:time|exec|nice|timeout \d\w*|xvfb-run(?: -\S+)*|mise (?:exec|x) --) )", ""}};
  out.launchers = R"(xargs(?: -\S+| \d+)* |(?:direnv exec|envdir) \S+ |(?:foreman|honcho) run(?: -e \S+)? )";
  out.tools = {
      {kPublish,
       "git (?:push|commit|tag)|gh (?:release|pr|issue)|(?:docker"
       R"(|podman)\b.* (?:--)?(?:push|login)|ssh|scp|rsync|kubectl|helm (?:upgrade|install)"
       "|push)|(?:terraform|tofu) (?:apply|plan|destroy)|pulumi|ansible-playbook|aws"
       "|gcloud|gsutil|az|fly|flyctl|heroku|railway|kamal|goreleaser|sentry-cli"
       "|mkdocs gh-deploy"},
      {kNeedsDocker, R"((?:docker|podman)(?:[ -]compose)?(?: .*)? (?:run|exec|build|--exit-code-from\S*))"},
      {kNeedsNetwork,
       "trivy|snyk|grype|osv-scanner|semgrep|lychee|sonar-scanner|buf breaking"
       "|bazel(?:isk)? test"},
      {kLint,
       "actionlint|yamllint|hadolint|codespell|typos|buf lint|sqlfluff lint"
       "|editorconfig-checker|reuse lint|helm lint"},
      {kFormat,
       "(?:terraform|tofu) fmt.* -check|taplo (?:fmt|format).* --check"
       "|buf format.* --exit-code"},
      {kTest, "g?make(?: .*)? (?:tests?|check)"},
      {kLeftOut, R"(g?make(?: .*)? install|\$\S+ (?:-m pip )?install|nvm|pyenv|asdf)"},
      {kCompile, "g?make"},
      {kUnknown, R"((?:curl|wget) .*(?:localhost|127\.0\.0\.1)\S*)"},
      {kHarmless, "git config --global"},
      {kLeftOut,
       "sudo|apt|apt-get|apk|yum|dnf|pacman|brew|curl|wget|docker|docker-compose|podman"
       "|gh|git (?:clone|fetch|pull|submodule|config|checkout)|pre-commit|prek"
       R"(|lefthook|codecov\S*|coveralls|mise install|systemctl|service|psql|mysql|mariadb)"
       "|createdb|createuser|add-apt-repository|dpkg|bash <.curl.*|cc-test-reporter|dropdb|open|xdg-open"},
      {kGenerate, R"((?:mkdir -p|touch)(?: (?:\./)?\w[\w./-]*)+$)"},
      {kHarmless,
       R"(echo|printf|true|false|:|exit|return|set|unset|shift|trap|test|\[\[?|cat|ls|pwd)"
       "|rm|mkdir|touch|cp|mv|ln|chmod|grep|sed|awk|tee|sort|head|tail|tr|cut|wc|find"
       R"(|which|command|type|sleep|date|diff|jq|git|source|\.|ulimit)"
       "|env|printenv|tar|unzip|zip|gzip|chown|uname|lscpu|dirname|whoami|id|df|du|free|nproc|kill|wait|"
       "break|continue|"
       "read|shopt|pg_isready"}};
  out.changes = {{" --(?:shard|partition|splits|splitting-algorithm|shard-id|num-shards"
                  R"(|test-group[\w-]*)[ =]\S+)",
                  ""},
                 {R"( --?(?:f|format|output-format|error-format|out-format|reporter)[ =](?:github\S*)"
                  "|gitlab|checkstyle|sarif)",
                  ""},
                 {" --$", ""}};
  out.actions = {{"crate-ci/typos", "typos"},
                 {"codespell-project/actions-codespell", "codespell"},
                 {"docker/build-push-action",
                  "docker build ${{ inputs.push && '--push ' || '' }}${{ inputs.context || '.' }}"},
                 {"nick-fields/retry nick-invision/retry", "${{ inputs.command }}"},
                 {"coactions/setup-xvfb gabrielbb/xvfb-action", "${{ inputs.run }}"},
                 {"paambaati/codeclimate-action", "${{ inputs.coverageCommand }}"}};
  out.runners = {make_runner(), just_runner(), taskfile_runner(), mise_runner()};
  return out;
}

}  // namespace ez::languages::tasks

// The tools of Ruby.
#include "languages/commands.h"

namespace ez::languages::ruby {

CommandRules command_rules() {
  using enum ToolRole;
  CommandRules out{"ruby", "*.rb *.erb *.haml *.slim *.rake *.gemspec *.yml Gemfile* Rakefile"};
  out.launchers = "bundle exec ";
  out.tools = {{kPublish, "gem push|rake release|cap"},
               {kNeedsBrowser,
                "(?:rails|rake) (?:test|spec):system|(?:rspec|rails test) (?:spec|test)/(?:system"
                "|features)/?$"},
               {kNeedsNetwork, "bundler?[ -]audit|importmap (?:audit|outdated)"},
               {kTest,
                "rspec|parallel_(?:rspec|test)|turbo_tests|flatware rspec|cucumber|rake$|(?:rails"
                R"(|rake)(?: \S+)* (?:(?:parallel:)?(?:test|spec)|test:(?:all|units|models)"
                R"(|controllers|integration)|knapsack\S*rspec))"},
               {kLint,
                "rubocop|standardrb|brakeman|erb_?lint|haml-lint|slim-lint|reek|rake (?:rubocop"
                R"(|standard)|rails zeitwerk:check|i18n-tasks (?:health|missing|unused|check\S*))"},
               {kTypes, "srb tc|steep check"},
               {kLeftOut, R"(bundle|gem|(?:rails|rake) db:\S+)"}};
  out.changes = {{" test:system", ""},
                 {" test:all", " test"},
                 {R"(^(?:parallel_rspec|turbo_tests|flatware rspec|\w+ (?:parallel:spec)"
                  R"(|knapsack\S*rspec)).*)",
                  "rspec"},
                 {R"(^(rubocop.*) (?:-[aA]|--auto-?correct\S*)( |$))", R"(\1\2)"}};
  out.actions = {{"reviewdog/action-rubocop", "bundle exec rubocop"},
                 {"standardrb/standard-ruby-action", "bundle exec standardrb"}};
  return out;
}

}  // namespace ez::languages::ruby

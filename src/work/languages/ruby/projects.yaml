RSpec beside the requirements of its manual:
  files: {Gemfile: "", spec/a_spec.rb: "", requirements.txt: ""}
  expect: {language: Ruby, check: bundle exec rspec}
a Gemfile in a subfolder:
  files: {api/Gemfile: "", api/spec/a_spec.rb: ""}
  expect: {check: "(cd './api' && bundle exec rspec)", installs: bundle install --quiet in api/}
a Gemfile of release tools:
  files: {ios/Gemfile: ""}
  expect: {check: "", installs: ""}

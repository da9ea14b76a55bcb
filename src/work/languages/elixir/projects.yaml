Mix in a subfolder:
  files: {server/mix.exs: "", server/test/a_test.exs: ""}
  expect: {language: Elixir, check: "(cd './server' && mix test)", installs: mix deps.get in server/}

a server whose dependencies are an inline table:
  files: {Cargo.toml: "dependencies = { axum = '0.8' }\n", src/main.rs: ""}
  expect: {language: Rust, check: cargo test --offline, installs: cargo fetch, starts: cargo run}
an optional framework in a table of its own:
  files: {Cargo.toml: "[dependencies.axum]\noptional = true\n", src/main.rs: ""}
  expect: {starts: ""}
one test:
  command: {line: cargo test -q, test: "a::b"}
  expect: {adds: " -- a::b"}
results:
  output: "running 2 tests\ntest a ... ok\ntest b ... FAILED\ntest result: FAILED. 1 passed; 1 failed; 0 ignored; 0 measured\n"
  expect: {passed: a, failed: b}
a dependency of one platform:
  change: {file: Cargo.toml, before: "", after: "[target.'cfg(unix)'.dependencies]\nlibc = '0.2'\n"}
  expect: {settings: kept}
a quoted key that turns tests off:
  change: {file: Cargo.toml, before: "[package]\n", after: "[package]\n'autotests' = false\n"}
  expect: {settings: changed}

a module:
  files: {go.mod: "", go.sum: "", a_test.go: "", package.json: "{}"}
  expect: {language: Go, check: go test ./..., installs: go mod download}
the tests of a script do not replace the build:
  files: {go.mod: "", a.go: "", scripts/test_release.py: ""}
  expect: {check: go test ./...}
a Makefile that needs the network:
  files: {go.mod: "", Makefile: "test :\n\tdocker compose up\n"}
  expect: {check: go test ./...}
one test:
  command: {line: go test ./..., test: TestA/b}
  expect: {adds: " -json -run '^(TestA)$'"}
results:
  output: "--- PASS: TestA (0s)\n--- FAIL: TestB (0s)\nFAIL\tshop\t1s\n"
  expect: {passed: "shop::TestA", failed: "shop::TestB"}

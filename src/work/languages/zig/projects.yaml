a build file:
  files: {build.zig: ""}
  expect: {language: Zig, check: zig build test}

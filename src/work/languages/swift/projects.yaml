a package beside a Gemfile of release tools:
  files: {Package.swift: ".testTarget()", Gemfile: ""}
  expect: {language: Swift, check: swift test}

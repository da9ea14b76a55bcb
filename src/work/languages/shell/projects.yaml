the syntax of scripts is no check:
  files: {deploy.sh: ""}
  expect: {language: shell, check: ""}

# expect: 4:24 WORKFLOW_INVALID this must be a path within the repository
name: x
defaults:
  instructions: {add: [../STYLE.md]}
tasks:
  - id: a
    run: make

# expect: 8:12 WORKFLOW_INVALID `check` must be `write`, `given` or a map
name: x
repository: /r
tasks:
  - id: a
    agent: {type: gpt}
    prompt: p
    check: make test

# expect: 6:5 WORKFLOW_INVALID `conversation` is for tasks with a `prompt`
name: x
tasks:
  - id: a
    run: make
    conversation: {wait: 1h}

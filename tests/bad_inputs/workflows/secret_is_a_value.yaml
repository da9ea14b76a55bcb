# expect: 6:15 WORKFLOW_INVALID a secret needs a name
name: bad
tasks:
  - id: a
    run: make
    secrets: [TOKEN=abc]

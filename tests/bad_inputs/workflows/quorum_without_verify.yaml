# expect: 6:13 WORKFLOW_INVALID a vote `by: verify` needs a check
name: x
tasks:
  - id: a
    run: make
    quorum: {by: verify}

# expect: 3:35 WORKFLOW_INVALID `from_outside` must be true or false
name: x
job: {kind: change, from_outside: perhaps}
tasks:
  - id: a
    run: make

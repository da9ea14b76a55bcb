# expect: 3:13 WORKFLOW_INVALID `kind` cannot be `preview`
name: x
job: {kind: preview}
tasks:
  - id: a
    run: make

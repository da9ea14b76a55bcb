# expect: 3:21 WORKFLOW_INVALID unknown key `trusted`
name: x
job: {kind: change, trusted: true}
tasks:
  - id: a
    run: make

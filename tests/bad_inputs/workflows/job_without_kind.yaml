# expect: 3:6 WORKFLOW_INVALID `job` has no `kind`
name: x
job: {from_outside: true}
tasks:
  - id: a
    run: make

# expect: 3:6 WORKFLOW_INVALID `job` must be a map
name: x
job: change
tasks:
  - id: a
    run: make

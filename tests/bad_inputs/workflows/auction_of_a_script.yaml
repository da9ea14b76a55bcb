# expect: 6:5 WORKFLOW_INVALID `assign` is for tasks with a `prompt`
name: x
tasks:
  - id: a
    run: make
    assign: auction

# expect: 3:6 WORKFLOW_INVALID the name `do` is for another kind of job
name: do
job: {kind: review}
tasks:
  - id: a
    run: make

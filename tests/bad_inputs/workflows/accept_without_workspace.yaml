# expect: 6:5 WORKFLOW_INVALID `accept` judges what a task changed
name: a
tasks:
  - id: a
    run: make
    accept: [It works]

# expect: 7:12 WORKFLOW_INVALID `worth` must be an amount
name: x
tasks:
  - id: a
    prompt: p
    agent: {type: auto}
    worth: 0

# expect: 7:11 WORKFLOW_INVALID `race` needs a check
name: x
tasks:
  - id: a
    prompt: p
    agent: {type: auto}
    race: 2

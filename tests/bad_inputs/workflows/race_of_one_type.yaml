# expect: 7:11 WORKFLOW_INVALID `race` needs agents to choose from
name: x
tasks:
  - id: a
    prompt: p
    agent: {type: gpt}
    race: 2

# expect: 6:12 WORKFLOW_INVALID an agent that is chosen has no `model`
name: x
tasks:
  - id: a
    prompt: p
    agent: {type: auto, model: m}

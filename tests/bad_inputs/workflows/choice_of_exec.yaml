# expect: 6:25 WORKFLOW_INVALID an agent to choose cannot be `exec`
name: x
tasks:
  - id: a
    prompt: p
    agent: {type: [gpt, exec]}

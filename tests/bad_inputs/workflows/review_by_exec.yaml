# expect: 8:23 WORKFLOW_INVALID an agent cannot be `exec`
name: x
repository: /r
tasks:
  - id: a
    agent: {type: gpt}
    prompt: p
    review: {agents: [exec]}

# expect: 5:5 WORKFLOW_INVALID `protect`, `proof`, `review` and `candidates` need a check
name: x
repository: /r
tasks:
  - id: a
    agent: {type: gpt}
    prompt: p
    review: {}

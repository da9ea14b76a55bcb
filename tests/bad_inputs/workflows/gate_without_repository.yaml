# expect: 3:1 WORKFLOW_INVALID `gate` has no meaning without `repository`
name: x
gate: make test
tasks:
  - {id: a, run: make}

# expect: 6:5 WORKFLOW_INVALID `overlap` has no meaning
name: x
tasks:
  - id: a
    run: make
    overlap: order

- id: ez-run
  name: ez run
  description: Runs a workflow over what is about to be committed, and refuses the commit unless it succeeds.
  language: system
  entry: ez run --follow --plain --with-changes
  args: [ez.yaml]
  pass_filenames: false
  stages: [pre-commit, manual]

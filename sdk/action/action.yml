name: Start an ez run
description: Starts a run on a server of Ez Aigent, follows it, and fails when it does not succeed.
inputs:
  server: {description: The address of the server, required: true}
  token: {description: An API key, required: true}
  workflow: {description: The name of a registered workflow or the path of a workflow file, required: true}
  inputs: {description: The inputs of the run as a JSON object, default: "{}"}
  namespace: {description: The namespace of the run, default: ""}
  ca-file: {description: The authority of a server with a certificate of its own, default: ""}
  wait: {description: Until the run ends or waits for review; merge waits on and false does not wait, default: "true"}
outputs:
  run:
    description: The id of the run
    value: ${{ steps.ez.outputs.run }}
  state:
    description: How it ended, or running while it waits for review
    value: ${{ steps.ez.outputs.state }}
  branch:
    description: The branch with its work
    value: ${{ steps.ez.outputs.branch }}
  pull-request:
    description: The address of its first pull request
    value: ${{ steps.ez.outputs.pull-request }}
  outputs:
    description: Its outputs as JSON
    value: ${{ steps.ez.outputs.outputs }}
runs:
  using: composite
  steps:
    - id: ez
      shell: bash
      run: PYTHONPATH="$GITHUB_ACTION_PATH/../python" exec python3 -Bu "$GITHUB_ACTION_PATH/start_run.py"
      env:
        EZ_SERVER: ${{ inputs.server }}
        EZ_TOKEN: ${{ inputs.token }}
        EZ_NAMESPACE: ${{ inputs.namespace }}
        EZ_CA_FILE: ${{ inputs.ca-file }}
        INPUT_WORKFLOW: ${{ inputs.workflow }}
        INPUT_INPUTS: ${{ inputs.inputs }}
        INPUT_WAIT: ${{ inputs.wait }}

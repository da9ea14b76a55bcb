name: ez review
description: Runs the project's checks on a pull request and its merge, and shows the findings on its lines.
branding: {icon: check-circle, color: blue}
inputs:
  fail-on:
    description: "`fault` or `finding`. By default, a fork's request fails on any finding that needs a decision, and others only on a fault."
    default: ""
  arguments:
    description: More options of `ez review`, such as `--budget 1`. They are split at blanks.
    default: ""
  allow:
    description: What `ez env allow` takes, with blanks between, such as `registries` for the job's logins at private registries. Forks get none of it.
    default: ""
  package:
    description: The path or URL of an `ez-aigent-*.tar.gz`. By default, that of this action's release.
    default: ""
runs:
  using: composite
  steps:
    - name: Install ez
      shell: bash
      env:
        EZ_PACKAGE: ${{ inputs.package }}
        EZ_RELEASES: ${{ github.server_url }}/${{ github.action_repository }}/releases
      run: '"$GITHUB_ACTION_PATH/deploy/ci/github" install'
    # Under other events a cache belongs to the default branch, where a fork's code must leave nothing.
    - name: Restore what the last review has prepared
      if: github.event_name == 'pull_request'
      uses: actions/cache/restore@v6
      with:
        path: ${{ runner.temp }}/ez/cache.tar
        key: ez-${{ runner.os }}-${{ runner.arch }}-${{ github.job }}-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: ez-${{ runner.os }}-${{ runner.arch }}-${{ github.job }}-
    - name: Review
      shell: bash
      env:
        EZ_FAIL_ON: ${{ inputs.fail-on || (github.event.pull_request.head.repo.id != github.event.pull_request.base.repo.id && 'finding') || 'fault' }}
        EZ_ALLOW: ${{ github.event.pull_request.head.repo.id == github.event.pull_request.base.repo.id && inputs.allow || '' }}
        EZ_ARGUMENTS: ${{ inputs.arguments }}
      run: '"$GITHUB_ACTION_PATH/deploy/ci/github" review'
    - name: Keep it for the next review
      if: ${{ !cancelled() && github.event_name == 'pull_request' }}
      uses: actions/cache/save@v6
      with:
        path: ${{ runner.temp }}/ez/cache.tar
        key: ez-${{ runner.os }}-${{ runner.arch }}-${{ github.job }}-${{ github.run_id }}-${{ github.run_attempt }}

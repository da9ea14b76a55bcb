# What people are told. The first line is the subject of a mail. `templates` of notices.yaml replaces each.
approval: |
  ${{ run }} of ${{ workflow }}: ${{ task }} waits for an approval

  ${{ message }}

  ${{ changes }}

  ${{ diff }}

  Cost so far: ${{ cost }}. Decide: ${{ link }}
conflict: |
  ${{ run }} of ${{ workflow }}: the work of ${{ task }} needs a look before it is merged

  ${{ message }}

  ${{ changes }}

  ${{ diff }}

  Cost so far: ${{ cost }}. Decide: ${{ link }}
failure: |
  ${{ run }} of ${{ workflow }}: ${{ task }} needs a person

  ${{ message }}

  Cost so far: ${{ cost }}. Decide: ${{ link }}
question: |
  ${{ run }} of ${{ workflow }}: the agent of ${{ task }} has a question

  ${{ message }}

  Cost so far: ${{ cost }}. Answer: ${{ link }}
budget: |
  ${{ run }} of ${{ workflow }} waits for a larger budget

  ${{ message }}

  ${{ changes }}

  Cost so far: ${{ cost }}. Decide: ${{ link }}
outage: |
  ${{ run }} of ${{ workflow }} cannot go on without you

  ${{ message }}

  Cost so far: ${{ cost }}. ${{ link }}
published: |
  ${{ run }} of ${{ workflow }} is ready for review

  ${{ message }}

  ${{ requests }}

  Cost so far: ${{ cost }}. ${{ link }}
failed: |
  ${{ run }} of ${{ workflow }} has failed

  ${{ message }}

  Cost: ${{ cost }}. ${{ link }}
stopped: |
  ${{ run }} of ${{ workflow }} has stopped: ${{ message }}

  ${{ requests }}

  Cost: ${{ cost }}. ${{ link }}
succeeded: |
  ${{ run }} of ${{ workflow }} has succeeded

  ${{ message }}

  ${{ changes }}

  Cost: ${{ cost }}. ${{ link }}

# expect: 4:14 WORKFLOW_INVALID the command that starts the product
name: a
repository: /src/shop
environment: {product: {port: 3000}}
tasks:
  - id: a
    run: make

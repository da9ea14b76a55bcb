; RSpec and Minitest
((call !receiver method: (_) @_callee arguments: (argument_list . (string) @name) block: (_)) @test.if_asserts
  (#match? @_callee "^[xf]?(it|test|specify|example|scenario)$"))
((call !receiver method: (_) @name !arguments block: (_)) @test.if_asserts (#match? @name "^[xf]?(it|specify)$"))
((method name: (_) @name) @test.in_test_file @replaces (#match? @name "^test_"))
(method name: (_) @name) @function
((call method: (_) @_callee arguments: (argument_list . (_) @name) block: (_)) @scope @for_tests
  (#match? @_callee "^[xf]?(describe|context|feature)$"))
(class name: (_) @name) @scope
((superclass) @for_tests (#match? @for_tests "Test"))
(program) @product

[(if condition: (_) @condition) (unless condition: (_) @condition)
 (if_modifier condition: (_) @condition) (unless_modifier condition: (_) @condition)] @scope
([(identifier) (simple_symbol) (hash_key_symbol)] @skip
  (#match? @skip "^(:?skip|x(it|specify|example|scenario|describe|context|feature))$"))
(body_statement (_) @skip @inert (#match? @skip "^pending($|[ (][\"'])"))
((call !receiver method: (_) @skip.file block: (_)) (#any-of? @skip.file "fit" "fdescribe" "fcontext"))

[(program) (body_statement) (block_body) (then) (else) (do) (begin)] @block
[(call) (binary) (if_modifier) (unless_modifier) (heredoc_body)] @call
[(body_statement (identifier) @call) (block_body (identifier) @call)]
((call method: (_) @_callee block: (_)) @plain (#match? @_callee "^(each\\w*|times|before|after|let!?|subject)$"))
; These define methods.
((call !receiver method: (_) @_callee) @plain (#match? @_callee "^(attr_(reader|writer|accessor)|def_delegators?)$"))
([(call) (identifier) (if_modifier) (unless_modifier)] @inert (#match? @inert "^(puts|skip|sleep|private)\\b"))
((call method: (_) @assert) (#match? @assert "^(assert|refute|must_|wont_|(expect|should|should_not)$)"))

((call) @ignore (#match? @ignore "^require(_relative)?[ (]"))

; PHPUnit
[(method_declaration name: (_) @name) (function_definition name: (_) @name)] @function
((method_declaration name: (_) @name body: (_)) @test.in_test_file (#match? @name "^test"))
((attribute) @makes_test (#match? @makes_test "(^|\\\\)Test(\\(\\))?$"))
((comment) @attribute @makes_test (#match? @makes_test "^/\\*\\*(?s:.*)@test(\\s|\\*)"))
[(class_declaration name: (_) @name) (trait_declaration name: (_) @name)] @scope @product
((base_clause) @for_tests (#match? @for_tests "Test(Case)?$"))
(function_definition) @product

((method_declaration (visibility_modifier) @skip) (#not-eq? @skip "public"))
(class_declaration (abstract_modifier) @skip)
((attribute) @skip (#match? @skip "^[\\w\\\\]*\\bRequires[A-Z]"))
((comment) @attribute @skip (#match? @skip "^/\\*\\*(?s:.*)@requires\\s"))
((name) @skip (#any-of? @skip "markTestSkipped" "markTestIncomplete"))

; Pest. A test is the whole statement, with the methods that are chained to it.
((expression_statement
   [(function_call_expression arguments: (arguments . (argument) @name))
    (member_call_expression object:
      [(function_call_expression arguments: (arguments . (argument) @name))
       (member_call_expression object:
         [(function_call_expression arguments: (arguments . (argument) @name))
          (member_call_expression object: (function_call_expression arguments: (arguments . (argument) @name)))])])])
   @test.if_asserts
  (#match? @test.if_asserts "^(it|test|arch)\\(\\s*[\"']"))
; One with a longer chain has no name.
((expression_statement) @test.if_asserts (#match? @test.if_asserts "^(it|test|arch)\\(\\s*[\"']"))
((expression_statement) @scope @for_tests (#match? @scope "^describe\\("))
(if_statement condition: (_) @condition) @scope
((member_call_expression object: (_) @_test name: (_) @skip)
  (#match? @skip "^(skip\\w*|onlyOn\\w+|todo|fails|throws(If|Unless)?)$") (#match? @_test "^(it|test|arch|describe|beforeEach)\\("))
((member_call_expression object: (_) @_test name: (_) @skip.file)
  (#eq? @skip.file "only") (#match? @_test "^(it|test|arch|describe)\\("))
((program (expression_statement (member_call_expression object: (_) @_hook name: (_) @skip.file)))
  (#match? @skip.file "^(skip\\w*|todo)$") (#match? @_hook "^beforeEach\\("))

[(program) (compound_statement) (colon_block) (declaration_list)] @block
[(function_call_expression) (nullsafe_member_call_expression) (scoped_call_expression)] @call
((member_call_expression name: (_) @_method) @call (#not-match? @_method "^(skip\\w*|only|onlyOn\\w+|todo)$"))
(expression_statement) @effect
(expression_statement [(assignment_expression) (augmented_assignment_expression) (update_expression)]) @plain
((expression_statement) @plain (#match? @plain "^(before|after)(Each|All)\\("))
(echo_statement) @inert
((expression_statement) @inert
  (#match? @inert "^(var_dump|print_r|printf?|u?sleep|(\\$this->|self::|static::)markTest(Skipped|Incomplete))\\b"))
([(function_call_expression function: (_) @assert) (member_call_expression name: (_) @assert) (scoped_call_expression name: (_) @assert)]
  (#match? @assert "^(assert|expects?$|expect(Exception|Output)|should(Not)?(Receive|HaveReceived)$)"))
((if_statement "if" @ignore condition: (_) @guard body: (_) @ignore @_fails)
  (#match? @_fails "^\\{?\\s*(throw |(\\$this->|self::|static::)fail\\()"))

[(php_tag) (namespace_use_declaration) (namespace_definition !body)] @ignore
((declare_statement) @ignore (#match? @ignore "^declare\\s*\\([^()]*\\);$"))
(method_declaration ":" @ignore return_type: (_) @ignore)

; GoogleTest, Boost.Test and Check: the macro and its block look like a function.
((function_definition declarator: (function_declarator
   declarator: (_) @_macro parameters: (parameter_list . (_) @name . (_) @name .))) @test
  (#match? @_macro "^(TYPED_)?TEST(_[FP])?$"))
((function_definition declarator: (function_declarator
   declarator: (_) @_macro parameters: (parameter_list . (_) @name)) @_head) @test
  (#match? @_head "^(BOOST_\\w+_TEST_CASE|START_TEST|TEST\\s*\\(\\s*\\w+\\s*\\))"))
; Catch2 and doctest: they look like a call without its semicolon, and a block.
((expression_statement (call_expression function: (identifier) @_macro arguments: (argument_list (string_literal) @name)))
   @test @open
  (#match? @_macro "^(DOCTEST_|TEMPLATE_)?(TEST_CASE\\w*|SCENARIO)$"))
(compound_statement) @end
((function_definition type: (_) @_type declarator: (function_declarator declarator: (_) @name)) @test.in_test_file
  (#eq? @_type "void") (#match? @name "^[tT]est"))
(translation_unit) @product

[(preproc_if condition: (_) @condition) (preproc_ifdef ["#ifdef" "#ifndef"] @condition name: (_) @condition)
 (preproc_elif condition: (_) @condition) (preproc_else "#else" @condition)] @scope
((type_identifier) @skip (#match? @skip "^DISABLED_"))
((call_expression function: (_) @skip) (#match? @skip "^((GTEST_)?SKIP|TEST_IGNORE|doctest::(skip|may_fail|should_fail))$"))
((string_literal) @skip (#match? @skip "^.(\\[[^]]*\\])*\\[(\\.|!hide|!mayfail|!shouldfail)"))

[(translation_unit) (compound_statement) (declaration_list) (field_declaration_list)] @block
(call_expression) @call
[(expression_statement) (throw_statement) (preproc_function_def) (static_assert_declaration)] @effect
(expression_statement [(assignment_expression) (update_expression)]) @plain
((expression_statement) @inert (#match? @inert "^((std::)?(cout|cerr|printf|puts)|SCOPED_TRACE|(GTEST_)?SKIP|SECTION|SUBCASE)\\b"))
((call_expression function: (identifier) @assert) (#match? @assert "assert|ASSERT|REQUIRE|CHECK|EXPECT_"))
((if_statement "if" @ignore condition: (_) @guard consequence: (_) @_fails)
  (#match? @_fails "^\\{?[^{]*\\b(abort\\(|exit\\(|FAIL\\(|ADD_FAILURE\\(|return (1|EXIT_FAILURE);)"))

[(preproc_include) (using_declaration)] @ignore
((preproc_if condition: (_) @_never (_) @ignore) (#any-of? @_never "0" "false") (#not-match? @ignore "^#\\s*el"))

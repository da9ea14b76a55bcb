; A cast matters only to a test of types.
((call_expression
   function: (_) @_callee
   arguments: (arguments (as_expression "as" @ignore (predefined_type) @ignore @_type)))
  (#eq? @_type "any") (#not-match? @_callee "Type"))

ez_python_tests(mcp_tests tests/mcp test_*.py 40)

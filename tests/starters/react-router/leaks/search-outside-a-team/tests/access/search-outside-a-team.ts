export default { "/search": "user" };

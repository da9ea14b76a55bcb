export default { "/files/:kiln": "member" };

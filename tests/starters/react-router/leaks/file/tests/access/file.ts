export default { "/t/:team/files/:kiln": "member" };

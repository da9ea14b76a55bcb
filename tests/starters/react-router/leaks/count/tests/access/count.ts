export default { "/t/:team/count": "member" };

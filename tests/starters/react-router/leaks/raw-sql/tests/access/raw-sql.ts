export default { "/t/:team/raw-sql": "member" };

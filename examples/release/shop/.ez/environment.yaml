product: {run: ./start}

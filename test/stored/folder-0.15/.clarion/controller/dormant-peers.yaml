peers: []

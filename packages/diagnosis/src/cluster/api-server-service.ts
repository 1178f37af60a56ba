/** The Service of the API servers. They run on the host network, and write its endpoints themselves, without node names. */
export const API_SERVER_SERVICE = 'default/kubernetes'

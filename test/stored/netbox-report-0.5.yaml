status.clarion.dev/netbox: '{"pool":"metallb-system/web","lastPass":"2027-01-05T10:00:00.000Z","conflictCount":1,"conflicts":["192.0.2.129 is a printer"],"closed":{"192.0.2.134":"printer"}}'

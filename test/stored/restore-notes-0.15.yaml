status.clarion.dev/restore: '{"claimUid":"uid-of-claim","awaited":["uid-in-backup"],"overrides":["vip","(NetBox)","(Node)"]}'
status.clarion.dev/move: '{"at":"2027-01-05T10:00:00.000Z","to":{"default/web":["192.0.2.128"]},"evicts":["default/http"],"overrides":["vip"]}'

package hashiraft

// Pre-votes came in version 1.7 of the library. With an older version, delete this file.

import "github.com/hashicorp/raft"

func init() {
	requests["RequestPreVote"] = func() any { return &raft.RequestPreVoteRequest{} }
}

func (t *transport) RequestPreVote(_ raft.ServerID, to raft.ServerAddress, request *raft.RequestPreVoteRequest, reply *raft.RequestPreVoteResponse) error {
	return t.begin(to, request, nil)(reply)
}

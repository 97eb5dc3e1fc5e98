package hashiraft

import (
	"time"

	"github.com/hashicorp/raft"
)

const maxInFlight = 128

// A pipeline sends an append before the previous one is answered, and delivers the replies in order.
type pipeline struct {
	transport      *transport
	to             raft.ServerAddress
	inFlight, done chan raft.AppendFuture
	closed         chan struct{}
}

type appendFuture struct {
	start    time.Time
	request  *raft.AppendEntriesRequest
	response *raft.AppendEntriesResponse
	await    func(reply any) error
	err      error
}

func (f *appendFuture) Error() error                          { return f.err }
func (f *appendFuture) Start() time.Time                      { return f.start }
func (f *appendFuture) Request() *raft.AppendEntriesRequest   { return f.request }
func (f *appendFuture) Response() *raft.AppendEntriesResponse { return f.response }

func (t *transport) AppendEntriesPipeline(_ raft.ServerID, to raft.ServerAddress) (raft.AppendPipeline, error) {
	p := &pipeline{t, to, make(chan raft.AppendFuture, maxInFlight), make(chan raft.AppendFuture, maxInFlight), make(chan struct{})}
	go p.deliverReplies()
	return p, nil
}

func (p *pipeline) AppendEntries(request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	future := &appendFuture{time.Now(), request, response, p.transport.begin(p.to, request, nil), nil}
	select {
	case p.inFlight <- future:
		return future, nil
	case <-p.closed:
		return nil, raft.ErrPipelineShutdown
	}
}

func (p *pipeline) deliverReplies() {
	for {
		select {
		case next := <-p.inFlight:
			future := next.(*appendFuture)
			future.err = future.await(future.response)
			select {
			case p.done <- future:
			case <-p.closed:
			}
		case <-p.closed:
			return
		}
	}
}

func (p *pipeline) Consumer() <-chan raft.AppendFuture {
	return p.done
}

func (p *pipeline) Close() error {
	close(p.closed)
	return nil
}

package files

import (
	"context"
	"sync"
)

// thumbnailJob is the decoding of one file, which all requests for its thumbnail share.
type thumbnailJob struct {
	requests int // guarded by thumbnailJobs.mu

	wanted  context.Context // ends when the last request has left
	abandon context.CancelFunc
	queued  context.Context // ends when one of the requests has got the decoder
	dequeue context.CancelFunc

	done  chan struct{} // closed when small and err are set
	small []byte
	err   error
}

// thumbnailJobs has the jobs that a request waits for. Its zero value is ready to use.
type thumbnailJobs struct {
	mu     sync.Mutex
	byFile map[string]*thumbnailJob
}

// join adds a request to the job of a file, which it creates if necessary. The caller must call leave.
func (t *thumbnailJobs) join(id string) *thumbnailJob {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.byFile == nil {
		t.byFile = make(map[string]*thumbnailJob)
	}
	job := t.byFile[id]
	if job == nil {
		job = &thumbnailJob{done: make(chan struct{})}
		job.wanted, job.abandon = context.WithCancel(context.Background())
		job.queued, job.dequeue = context.WithCancel(job.wanted)
		t.byFile[id] = job
	}

	job.requests++
	return job
}

// leave removes a request from the job of a file. The last one ends the job.
func (t *thumbnailJobs) leave(id string) {
	t.mu.Lock()
	defer t.mu.Unlock()

	job := t.byFile[id]
	job.requests--
	if job.requests == 0 {
		job.abandon()
		delete(t.byFile, id)
	}
}

func (j *thumbnailJob) hasStarted() bool { return j.queued.Err() != nil }

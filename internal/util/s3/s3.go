package s3

import (
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"golang.org/x/sync/semaphore"
)

// Config has the address of an S3-compatible store and the credentials for it.
type Config struct {
	// Address is s3://bucket or s3://bucket/prefix.
	Address string
	// Endpoint is the URL of the store. "" means https://s3.amazonaws.com.
	Endpoint string
	// CredentialsFile has the form of ~/.aws/credentials; the variable AWS_PROFILE names the profile. "" means the
	// variables AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN.
	CredentialsFile string
	// IAMRole selects the credentials of the machine's or the pod's role in AWS instead.
	IAMRole bool
	// Dial replaces the machine's network, for tests. It may be nil.
	Dial DialFunc
}

// Bucket is a prefix in a bucket of an S3-compatible store.
type Bucket struct {
	*minio.Client

	Name   string
	Prefix string // "" or with a slash at its end

	multipart *semaphore.Weighted // see maxMultipart
}

// NewBucket returns a bucket of the store that a client connects to.
func NewBucket(client *minio.Client, name, prefix string) *Bucket {
	return &Bucket{Client: client, Name: name, Prefix: prefix, multipart: semaphore.NewWeighted(maxMultipart)}
}

// amazon is the endpoint that finds the region of each bucket.
const amazon = "https://s3.amazonaws.com"

// Open returns a bucket without connecting to it. It fails if there are no credentials.
func Open(cfg Config) (*Bucket, error) {
	at, err := url.Parse(cfg.Address)
	if err != nil || at.Scheme != "s3" || at.Host == "" {
		return nil, fmt.Errorf("%q: want s3://bucket/prefix", cfg.Address)
	}

	if cfg.Endpoint == "" {
		cfg.Endpoint = amazon
	}
	endpoint, err := url.Parse(cfg.Endpoint)
	if err != nil {
		return nil, err
	}

	var secrets *credentials.Credentials
	switch {
	case cfg.IAMRole:
		secrets = credentials.NewIAM("")
	case cfg.CredentialsFile != "":
		secrets = credentials.NewFileAWSCredentials(cfg.CredentialsFile, "")
	default:
		secrets = credentials.NewEnvAWS()
	}

	if !cfg.IAMRole { // which answers on the machine itself alone
		value, err := secrets.GetWithContext(nil)
		if err != nil {
			return nil, err
		}
		if value.AccessKeyID == "" || value.SecretAccessKey == "" {
			return nil, errors.New("missing access key or secret key: " +
				"want a credentials file such as ~/.aws/credentials, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
		}
	}

	isSecure := endpoint.Scheme == "https"
	transport, err := newTransport(isSecure, cfg.Dial)
	if err != nil {
		return nil, err
	}
	client, err := minio.New(endpoint.Host, &minio.Options{Creds: secrets, Secure: isSecure, Transport: transport})
	if err != nil {
		return nil, err
	}

	prefix := strings.Trim(at.Path, "/")
	if prefix != "" {
		prefix += "/"
	}
	return NewBucket(client, at.Host, prefix), nil
}

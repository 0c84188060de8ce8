package config

import (
	"fmt"
	"regexp"
)

// mediaType is the form of files.types.
var mediaType = regexp.MustCompile(`^[a-z]+/(\*|[a-z0-9][a-z0-9.+-]*)$`)

// completeQuota raises the default quota for a region that accepts large files, so that each user can store 100 of
// them.
func (r *reader) completeQuota(f *Files) {
	if _, isSet := r.keyPositions["files.user_bytes"]; !isSet {
		f.UserBytes = max(f.UserBytes, 100*f.FileBytes)
	}
}

// checkFiles checks the settings for files. The nodes check at their start that they share a folder.
func (r *reader) checkFiles(c *Config) {
	f := c.Files
	r.checkBucket(bucketSettings{"files", f.To, f.Endpoint, f.CredentialsFile, f.IAMRole, f.Insecure})
	checkRange(r, "files.file_bytes", f.FileBytes, 0, 50<<30)
	if f.UserBytes != 0 && f.UserBytes < 1<<20 {
		r.fail("files.user_bytes", "%d: want at least %d, or 0 for no limit", f.UserBytes, 1<<20)
	}
	checkRange(r, "files.copy_bytes", f.CopyBytes, 1<<20, 1<<50)

	for i, t := range f.Types {
		if !mediaType.MatchString(t) {
			r.fail(fmt.Sprintf("files.types[%d]", i),
				"%q: want a media type such as image/png, or image/* for all images", t)
		}
	}

	if f.CDNURL != "" && !isBase(f.CDNURL) {
		r.fail("files.cdn_url", "%q: want a URL without a path, such as https://files.example.net", f.CDNURL)
	}
}

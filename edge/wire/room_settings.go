package wire

func (r *reader) checkConfigure(f *Configure) {
	if *f == (Configure{ID: f.ID, Conv: f.Conv}) {
		r.fail("public", CodeBadRequest, "missing: want at least one of public, announcement and archived")
	}
}

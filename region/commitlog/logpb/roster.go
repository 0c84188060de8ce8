package logpb

// MaxDrainReason is the length of the longest reason for a drain, in characters.
const MaxDrainReason = 200

// FindRegion returns the record of a region, or nil.
func FindRegion(records []*RegionRecord, name string) *RegionRecord {
	for _, x := range records {
		if x.GetRegion() == name {
			return x
		}
	}
	return nil
}

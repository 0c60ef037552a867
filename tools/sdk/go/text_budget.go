package waggle

const (
	budgetLevels = 7
	firstLevel   = 1
	// A short text costs the model more than its length suggests.
	minTextWork = 512
	wantedShare = 1.0 / 3
)

func budgetAt(level int) int { return 4096 << (2 * level) }

// workOfText is in bytes.
func workOfText(encoded []byte) int {
	if len(encoded) < minTextWork {
		return minTextWork
	}
	return len(encoded)
}

// A cut takes the first count items, which have so much work.
type cut struct{ level, count, work int }

func cutAt(level int, works []int) cut {
	taken := cut{level: level}
	for _, work := range works {
		if taken.work > 0 && work > 0 && taken.work+work > budgetAt(level) {
			break
		}
		taken.count, taken.work = taken.count+1, taken.work+work
	}
	return taken
}

// textBudget cuts the texts of one call into requests that the model finishes well within the deadline.
//
// A repeated call must cut its requests as the first did, whatever their times were. So there are only a few budgets,
// and if the node knows a request id with another body, the others are tried until it replays the request.
type textBudget struct {
	level    int
	isRepeat bool
}

// cuts returns the different ways to cut the next request. The current budget's comes first.
func (b *textBudget) cuts(works []int) []cut {
	var found []cut
	seen := map[int]bool{}
	for distance := 0; distance < budgetLevels; distance++ {
		for _, level := range []int{b.level - distance, b.level + distance} {
			if level < 0 || level >= budgetLevels {
				continue
			}
			if next := cutAt(level, works); !seen[next.count] {
				found, seen[next.count] = append(found, next), true
			}
		}
	}
	return found
}

// record is called when the request with this cut has been answered.
func (b *textBudget) record(sent cut, deadlineShare float64) {
	b.isRepeat = b.isRepeat || sent.level != b.level
	b.level = sent.level
	fits := func(level int) bool { return float64(budgetAt(level))*deadlineShare <= float64(sent.work)*wantedShare }
	// The time of a replay, or of a request that is far from full, says little about the model.
	mayGrow := !b.isRepeat && 2*sent.work > budgetAt(b.level) && b.level+1 < budgetLevels
	if sent.work > 0 && deadlineShare > wantedShare {
		for b.level > 0 && !fits(b.level) {
			b.level--
		}
	} else if mayGrow && fits(b.level+1) {
		b.level++
	}
}

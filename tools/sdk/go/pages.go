package waggle

import (
	"context"
	"encoding/json"
	"net/url"
)

// readPages returns the items under member of every page, and the ids of the tenants that the node had to leave out.
// Even an empty page can have a successor.
func readPages[Item any](ctx context.Context, c *Client, target, member string) ([]Item, []string, error) {
	all, unavailable := []Item{}, []string{}
	for next := target; ; {
		response, err := c.get(ctx, next)
		if err != nil {
			return nil, nil, err
		}
		var members map[string]json.RawMessage
		var items []Item
		var page struct {
			Unavailable []string
			NextCursor  string `json:"next_cursor"`
		}
		if response.JSON(&members) != nil || response.JSON(&page) != nil || decode(members[member], &items) != nil {
			return nil, nil, response.unexpected(nil)
		}
		all, unavailable = append(all, items...), append(unavailable, page.Unavailable...)
		if page.NextCursor == "" {
			return all, unavailable, nil
		}
		next = withParams(target, url.Values{"cursor": {page.NextCursor}})
	}
}

func allPages[Item any](ctx context.Context, c *Client, target, member string) ([]Item, error) {
	items, _, err := readPages[Item](ctx, c, target, member)
	return items, err
}

package waggle

import (
	"context"
	"encoding/json"
	"net/url"
)

// allPages returns the items under member of every page. Even an empty page can have a successor.
func allPages[Item any](ctx context.Context, c *Client, target, member string) ([]Item, error) {
	all := []Item{}
	for next := target; ; {
		response, err := c.get(ctx, next)
		if err != nil {
			return nil, err
		}
		var members map[string]json.RawMessage
		var page struct {
			NextCursor string `json:"next_cursor"`
		}
		if response.JSON(&members) != nil || response.JSON(&page) != nil {
			return nil, response.unexpected(nil)
		}
		var items []Item
		if err := decode(members[member], &items); err != nil {
			return nil, response.unexpected(err)
		}
		all = append(all, items...)
		if page.NextCursor == "" {
			return all, nil
		}
		next = withParams(target, url.Values{"cursor": {page.NextCursor}})
	}
}

package main

import (
	"context"
	"time"

	"waggle.example/waggle"
)

type tenantArguments struct {
	waggle.TenantOptions
	waggle.ErasureOptions

	Name             string
	Permissions      []string
	Scopes           []waggle.Scope
	Operator         bool
	AllowedFunctions []string             `json:"allowed_functions"`
	RateLimits       waggle.KeyRateLimits `json:"rate_limits"`
	ExpiresIn        int64                `json:"expires_in"`
	KeyID            string               `json:"key_id"`
	FirstDay         string               `json:"first_day"`
	LastDay          string               `json:"last_day"`
}

func runOnTenants(ctx context.Context, client *waggle.Client, s step, write []waggle.WriteOption) (any, error) {
	args := parse[tenantArguments](s.Args)
	period := waggle.Period{FirstDay: args.FirstDay, LastDay: args.LastDay}
	switch s.Op {
	case "create_tenant":
		return client.CreateTenant(ctx, args.Name, args.TenantOptions, write...)
	case "get_tenant":
		return client.GetTenant(ctx, args.TenantID)
	case "find_tenant":
		return client.FindTenant(ctx, args.Name)
	case "list_tenants":
		return client.ListTenants(ctx)
	case "rename_tenant":
		return client.RenameTenant(ctx, args.TenantID, args.Name, write...)
	case "set_tenant_limits":
		return client.SetTenantLimits(ctx, args.TenantID, args.Limits, write...)
	case "suspend_tenant":
		return nil, client.SuspendTenant(ctx, args.TenantID, write...)
	case "resume_tenant":
		return nil, client.ResumeTenant(ctx, args.TenantID, write...)
	case "delete_tenant":
		return client.DeleteTenant(ctx, args.TenantID, args.ErasureOptions, write...)
	case "create_key":
		return client.CreateKey(ctx, args.Name, waggle.KeyOptions{
			Permissions: args.Permissions, ExpiresIn: time.Duration(args.ExpiresIn) * time.Second, Scopes: args.Scopes,
			AllowedFunctions: args.AllowedFunctions, RateLimits: args.RateLimits, Operator: args.Operator,
		})
	case "list_keys":
		return client.ListKeys(ctx)
	case "revoke_key":
		return nil, client.RevokeKey(ctx, args.KeyID)
	case "usage_by_day":
		return client.UsageByDay(ctx, period)
	case "cluster_usage_by_day":
		return client.ClusterUsageByDay(ctx, period)
	case "usage_reports":
		return client.UsageReports(ctx, period)
	case "cluster_usage_reports":
		return client.ClusterUsageReports(ctx, period)
	}
	panic("unknown op " + s.Op)
}

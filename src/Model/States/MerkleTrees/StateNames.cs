namespace Hhs.Model;

/// <summary>The names of the collections in snapshots. Source: docs/protocol/states.md.</summary>
internal static class StateNames
{
    public const string Authority = "authority";
    public const string Capabilities = "capabilities";
    public const string Elements = "elements";
    public const string Fields = "fields";
    public const string Holders = "holders";
    public const string Identities = "identities";
    public const string Items = "items";
    public const string Members = "members";
    public const string Open = "open";
    public const string Records = "records";
    public const string Runs = "runs";
    public const string Sums = "sums";
    public const string Value = "value";
}

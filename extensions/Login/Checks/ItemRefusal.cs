using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The refusal of one item of an entry. An empty key refuses the whole entry.</summary>
internal readonly record struct ItemRefusal(string Key, string Reason)
{
    public RefusalDetail? Detail { get; init; }
}

using Hhs.Model.Types.Capabilities;

namespace Hhs.Model;

/// <summary>
/// A capability's definition at a version. <c>Origins</c> are the entries that created it and are not cancelled by a deletion, in ordinal
/// order. <c>Managers</c> are the capabilities whose holders may grant and revoke it.
/// </summary>
internal sealed record CapabilityRule(IReadOnlyList<ContentHash> Origins, IReadOnlyList<string> Managers)
{
    public static CapabilityRule Of(ReplicatedCapabilities caps, string cap, DagVersion at, DagVersion from)
    {
        var created = caps.Scope.Tag(CapabilityTags.Creates, cap);
        return caps.Type.IsOurs ? OfOurs(caps, cap, created, at, from) : OfOriginal(caps, cap, created, at, from);
    }

    // Computes a capability's definition as the TypeScript implementation does: docs/protocol/capabilities.md#origins.
    // If several entries created the capability, the first in hash order determines its managers.
    private static CapabilityRule OfOriginal(ReplicatedCapabilities caps, string cap, Tag created, DagVersion at, DagVersion from)
    {
        var log = caps.Scope.Log;
        var named = TagFilter.Of(caps.Scope.Tag(CapabilityTags.Caps, cap));
        var barriers = named.With(caps.Scope.Tag(CapabilityTags.Barrier, "t"));
        var origins = new List<ContentHash>();
        if (!caps.Create.InitialCaps.TryGetValue(cap, out string[]? managers) && JavaScriptNames.Contains(cap)) managers = [];
        foreach (int entry in log.Cover(at, named, caps.Scope.IsLive))
        {
            if (!log.TagsOf(entry).Contains(created)) continue;
            managers ??= ManagersOf(caps, cap, entry);
            if (log.ConcurrentCover(from, log.VersionOf(entry), barriers, caps.Scope.IsLive).Count == 0) origins.Add(log.HashOf(entry));
        }
        return new(origins, managers ?? []);
    }

    // Computes a capability's definition for this library's own type.
    // It uses the entries that created the capability, unless a deletion names them.
    // The deletion must be in `at`, or else be in `from` and concurrent with every head of `at`.
    // An existing capability cannot be created again, so only the latest creating entries are checked.
    private static CapabilityRule OfOurs(ReplicatedCapabilities caps, string cap, Tag created, DagVersion at, DagVersion from)
    {
        var log = caps.Scope.Log;
        var origins = new List<ContentHash>();
        var managers = new SortedSet<string>(StringComparer.Ordinal);
        foreach (int entry in log.Cover(at, TagFilter.Of(created), caps.Scope.IsLive))
        {
            var deleted = TagFilter.Of(caps.Scope.Tag(CapabilityTags.Deletes, $"{log.HashOf(entry)}:{cap}"));
            if (log.Cover(at, deleted, caps.Scope.IsLive).Count + log.ConcurrentCover(from, at, deleted, caps.Scope.IsLive).Count > 0) continue;
            origins.Add(log.HashOf(entry));
            managers.UnionWith(ManagersOf(caps, cap, entry));
        }
        return new(origins, [.. managers]);
    }

    // The built-in property names of JavaScript objects.
    // The TypeScript implementation mistakes a capability with such a name for an initial capability without managers, so only creators can
    // grant it there. To agree with it, this code also gives such a capability no managers.
    private static readonly HashSet<string> JavaScriptNames = new(StringComparer.Ordinal)
    {
        "__defineGetter__", "__defineSetter__", "__lookupGetter__", "__lookupSetter__", "__proto__", "constructor", "hasOwnProperty",
        "isPrototypeOf", "propertyIsEnumerable", "toLocaleString", "toString", "valueOf",
    };

    /// <summary>Returns the managers that a capability's creating entry names.</summary>
    public static string[] ManagersOf(ReplicatedCapabilities caps, string cap, int entry) =>
        entry == 0 ? caps.Create.InitialCaps[cap] : [.. caps.Scope.TagsOf(entry, CapabilityTags.Manager).Select(tag => tag.Value)];
}

namespace Hhs.Model.Types.Capabilities;

/// <summary>A capability at a version: its surviving origins in ordinal order, and its managers.</summary>
internal sealed record CapabilityRule(IReadOnlyList<ContentHash> Origins, IReadOnlyList<string> Managers)
{
    public static CapabilityRule Of(ReplicatedCapabilities caps, string cap, DagVersion at, DagVersion from)
    {
        var created = caps.Scope.Tag(CapabilityTags.Creates, cap);
        return caps.Type.IsOurs ? OfOurs(caps, cap, created, at, from) : OfOriginal(caps, cap, created, at, from);
    }

    // docs/protocol/capabilities.md#origins; of several creations the managers of the first in hash order.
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

    // An origin lives until a delete-cap that names it: in `at`, or concurrent with the whole of `at` and seen by `from`. A creation
    // above a live origin is not admitted, so live ones are among the highest.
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

    // The original takes names that every JavaScript object has for initial capabilities, finds no managers under them and throws
    // for all but creators: as if such a capability had no managers.
    private static readonly HashSet<string> JavaScriptNames = new(StringComparer.Ordinal)
    {
        "__defineGetter__", "__defineSetter__", "__lookupGetter__", "__lookupSetter__", "__proto__", "constructor", "hasOwnProperty",
        "isPrototypeOf", "propertyIsEnumerable", "toLocaleString", "toString", "valueOf",
    };

    /// <summary>The managers that a creation names.</summary>
    public static string[] ManagersOf(ReplicatedCapabilities caps, string cap, int entry) =>
        entry == 0 ? caps.Create.InitialCaps[cap] : [.. caps.Scope.TagsOf(entry, CapabilityTags.Manager).Select(tag => tag.Value)];
}

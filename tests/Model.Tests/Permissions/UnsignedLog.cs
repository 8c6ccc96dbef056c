using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Capabilities;
using static Hhs.Model.Tests.Types.Capabilities.CapabilityScript;

namespace Hhs.Model.Tests.Types.Capabilities;

/// <summary>Entries as if admitted: the rules have been tested elsewhere, and ten thousand signatures would hide what is measured.</summary>
internal sealed class UnsignedLog
{
    public UnsignedLog(CapabilityType type, RuleSet? rules = null) => Script = new(type, rules);

    public static readonly string CreatorId = Creator.KeyId.ToString();

    /// <summary>Key ids of nobody.</summary>
    public static string Name(int number) => ContentHash.Of(BitConverter.GetBytes(number)).ToString();

    public CapabilityScript Script { get; }

    public ContentHash Root => Script.Object.Id;

    public ContentHash Add(string author, Literal.Map payload, params ReadOnlySpan<ContentHash> at)
    {
        var authored = payload.With("author", author).With("signature", Name(Script.Replica.Log.Count));   // no two alike
        var entry = Entry.Make(authored, Position.Of(at));
        Script.Replica.Log.Append(entry.Header, [.. Script.Object.Describe(authored, entry.Hash)]);
        return entry.Hash;
    }

    public ContentHash Grant(string author, string to, string cap, params ReadOnlySpan<ContentHash> at) =>
        Add(author, CapabilityPayloads.Grant(to, cap, [Root]), at);

    public ContentHash Revoke(string author, string from, string cap, params ReadOnlySpan<ContentHash> at) =>
        Add(author, CapabilityPayloads.Revoke(from, cap, Script.Object.Type.IsOurs ? [Root] : null), at);

    public bool Has(string who, string cap) => Script.Now.HasCapability(who, cap);
}

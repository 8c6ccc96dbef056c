using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.States;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Attachments;

/// <summary>Search for references in payloads and in the items of a state.</summary>
/// <param name="sought">Attachments that are about to be deleted. Their ids count in any text, as in JSON that an app has stored as a string.</param>
internal sealed class ReferenceFinder(IReadOnlyCollection<ContentHash> sought)
{
    private readonly HashSet<ContentHash> _sought = [.. sought];

    public List<Attachment> References { get; } = [];

    /// <summary>The sought ids that were met.</summary>
    public HashSet<ContentHash> Met { get; } = [];

    /// <summary>Whether all could be read that may have a reference.</summary>
    public bool IsWhole { get; private set; } = true;

    /// <summary>Payloads and items that were looked at.</summary>
    public int Work { get; private set; }

    /// <summary>Whether a text is worth reading.</summary>
    public bool MayHaveAny(ReadOnlySpan<byte> json) => NamingMarks.AreCalledFor(json) || SoughtIn(json) is not null;

    public void InPayload(ReadOnlySpan<byte> json)
    {
        Work++;
        if (!MayHaveAny(json)) return;
        if (LiteralReader.TryRead(json, int.MaxValue, out var payload, out _)) In(payload);
        else IsWhole = false;
    }

    /// <param name="collection">Name of the item's collection.</param>
    /// <param name="item">The item.</param>
    /// <param name="find">Other items of the collection by their keys; null if they are not at hand.</param>
    public void InItem(string collection, StateItem item, Func<ReadOnlyMemory<byte>, StateItem?>? find)
    {
        Work++;
        if (!MayHaveAny(item.Value.Span) || Read(item) is not { } value) return;
        bool isField = find is not null && collection.EndsWith(StateNames.Fields, StringComparison.Ordinal);
        if (isField && ItemLayout.Of(Encoding.UTF8.GetString(item.Key.Span)) is ({ } key, "") && Values(value).Distinct().ToList() is [Literal.Map added])
            value = WithoutChanged(added, key, find!);
        In(value);
    }

    // A map's item stays in the state as it was added. A property that was changed since has a field of its own, and its first value never shows again.
    private static Literal.Map WithoutChanged(Literal.Map added, string key, Func<ReadOnlyMemory<byte>, StateItem?> find) =>
        Literal.Map.FromPairs([.. added.Entries.ToArray().Where(property => find(FieldOf(key, property.Key)) is null)]);

    private void In(Literal value)
    {
        References.AddRange(Attachment.FindIn(value));
        if (_sought.Count > 0) Met.UnionWith(SoughtIn(JsonText.Write(value)) ?? []);
    }

    private Literal? Read(StateItem item)
    {
        if (LiteralReader.TryReadCanonical(item.Value.Span, out var value, out _)) return value;
        IsWhole = false;
        return null;
    }

    // Each id ends with its one sign of padding.
    private List<ContentHash>? SoughtIn(ReadOnlySpan<byte> text)
    {
        List<ContentHash>? found = null;
        for (int end = ContentHash.TextLength - 1; _sought.Count > 0 && end < text.Length && text[end..].IndexOf((byte)'=') is >= 0 and var next;)
        {
            end += next + 1;
            if (ContentHash.TryParse(text[(end - ContentHash.TextLength)..end], out var id) && _sought.Contains(id)) (found ??= []).Add(id);
        }
        return found;
    }

    // Of a field's candidates. Source: docs/protocol/states.md#collections.
    private static IEnumerable<Literal> Values(Literal candidates) =>
        ((candidates as Literal.Array)?.Items.ToArray() ?? []).OfType<Literal.Array>().Where(one => one.Items.Length == 3).Select(one => one.Items[2]);

    private static byte[] FieldOf(string key, string property) => Encoding.UTF8.GetBytes(ItemLayout.Field(key, property));
}

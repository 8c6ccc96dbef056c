using System.Globalization;
using Hhs.Actors.Journal;
using Hhs.Actors.Parts;

namespace Hhs.Replicas;

/// <summary>The options of a partial copy: which data to fetch, and whose snapshots to trust.</summary>
/// <param name="Selections">The selections. One copy can hold several ranges of an object.</param>
/// <param name="Trusted">The keys whose signed snapshots are accepted, in addition to the node's own key.</param>
internal sealed record PartTerms(IReadOnlyList<PartSelection> Selections, IReadOnlyList<KeyId> Trusted)
{
    /// <summary>Whether the full copy is fetched afterwards and replaces the partial copy.</summary>
    public bool ThenWhole { get; init; }

    /// <summary>The selections as text for users.</summary>
    public string Text => string.Join(", ", Selections);

    /// <summary>Returns the reason why an object type does not support these selections, or null if it does.</summary>
    internal string? CheckType(string typeId)
    {
        if (PartSelection.CollectionOf(typeId) is null) return $"{TypeTitles.Of(typeId)} does not support partial sync: get a full copy";
        foreach (var selection in Selections) if (!selection.TryGetRange(typeId, out _, out string why)) return why;
        return null;
    }
}

/// <summary>The snapshot that a partial copy starts from. It consists of a signed summary and the received parts of the data.</summary>
/// <param name="Create">The object's create entry.</param>
/// <param name="Claim">The signed summary of the snapshot.</param>
/// <param name="Ranges">The locally held ranges of the snapshot's data.</param>
/// <param name="At">The time at which the snapshot was accepted.</param>
/// <param name="Holds">A description of the fetched data for users, such as "last 100". It can differ from what the partial copy requests now.</param>
internal sealed record PartBase(Entry Create, SignedSnapshot Claim, IReadOnlyList<SnapshotRange> Ranges, DateTimeOffset At, string Holds)
{
    /// <summary>
    /// The name of the object's rule set (variant of the validation rules), or null if it is not known. See <see cref="Replica.StoredRuleSetName"/>.
    /// </summary>
    public string? Rules { get; init; }
}

/// <summary>
/// Stores a partial copy as key-value settings in the journal.
/// The journal's log cannot hold it, because the log accepts an entry only together with its whole history.
/// </summary>
/// <remarks>
/// The copy's options, its snapshot, and each entry after the snapshot are separate settings.
/// A new snapshot is written before the entries that it replaces are deleted.
/// </remarks>
internal sealed class StoredPart(IJournal journal, ContentHash id)
{
    private int _next;

    /// <summary>Called with the object's id after data was stored that may refer to attachments.</summary>
    public Action<ContentHash>? OnAttachmentReference { get; set; }

    /// <summary>Returns the ids of the objects that have a partial copy in the journal.</summary>
    public static IReadOnlyList<ContentHash> All(IJournal journal) => [.. journal.SettingsById(StoreKeys.Part).Select(part => part.Id)];

    /// <summary>The stored options of the partial copy; null if there is no such copy.</summary>
    public PartTerms? Terms
    {
        get => journal.TryGetSetting(StoreKeys.Part + id, out var text) ? ReadTerms(text.Span) : null;
        set => journal.PutSetting(StoreKeys.Part + id, value is null ? null : JsonText.Write(ToLiteral(value)));
    }

    /// <summary>Reads the partial copy's snapshot and the entries that follow it. Returns null if the snapshot is missing or damaged.</summary>
    public (PartBase Base, IReadOnlyList<(Entry Entry, bool IsOwn)> Since)? Read()
    {
        if (!journal.TryGetSetting(StoreKeys.PartBase + id, out var packed) || !TryUnpack(packed, out var found)) return null;
        var since = new List<(Entry, bool)>();
        foreach (var (name, bytes) in journal.Settings(EntryPrefix))
        {
            _next = int.Parse(name.AsSpan(EntryPrefix.Length), CultureInfo.InvariantCulture) + 1;
            if (!LiteralReader.TryRead(bytes.Span, EntryBytesMax, out var literal, out _)) continue;
            if (literal is not Literal.Array { Items: [var payload, var prev, Literal.Boolean own, .. var respelled] }) continue;
            var spelling = respelled.Length > 0 ? Spelling.Rfc8785 : Spelling.Ours;
            if (Position.TryRead(prev, Limits.PrevEntryHashesReadMax, out var position, out _)) since.Add((Entry.Make(payload, position, spelling), own.Value));
        }
        return (found, since);
    }

    /// <summary>The partial copy's snapshot with only its metadata, without the data ranges; null if the snapshot is missing or damaged.</summary>
    public PartBase? Head =>
        journal.TryGetSetting(StoreKeys.PartBase + id, out var packed) && TryUnpack(packed, out var found, isHeadOnly: true) ? found : null;

    /// <summary>Stores an entry that follows the partial copy's snapshot. <paramref name="isOwn"/> is true if this device wrote it.</summary>
    public void Add(Entry entry, bool isOwn)
    {
        var fields = new List<Literal> { entry.Payload, entry.Header.PrevEntryHashes.ToLiteral(), isOwn };
        if (entry.IsRespelled) fields.Add(true);
        byte[] text = JsonText.Write(new Literal.Array([.. fields]));
        Put(EntryPrefix + _next++.ToString("d10", CultureInfo.InvariantCulture), text, ReferenceMarkers.MayContainReference(text));
    }

    /// <summary>Stores a new snapshot for the partial copy, and deletes the entries that followed the previous snapshot.</summary>
    public void ReplaceBase(PartBase to)
    {
        Put(StoreKeys.PartBase + id, Pack(to), to.Ranges.Any(range => range.Items.Any(item => ReferenceMarkers.MayContainReference(item.Value.Span))));
        DeleteSettings(EntryPrefix);
    }

    /// <summary>Deletes the partial copy.</summary>
    public void Drop()
    {
        journal.PutSetting(StoreKeys.Part + id, null);
        journal.PutSetting(StoreKeys.PartBase + id, null);
        DeleteSettings(EntryPrefix);
    }

    private void Put(string name, byte[] value, bool mayReferToAttachments)
    {
        if (mayReferToAttachments) ReferenceMarkers.Set(journal, id);
        journal.PutSetting(name, value);
        if (mayReferToAttachments) OnAttachmentReference?.Invoke(id);
    }

    private void DeleteSettings(string prefix)
    {
        foreach (var (name, _) in journal.Settings(prefix)) journal.PutSetting(name, null);
    }

    private static PartTerms? ReadTerms(ReadOnlySpan<byte> text)
    {
        if (!LiteralReader.TryRead(text, out var literal, out _)) return null;
        if (literal is not Literal.Array { Items: [Literal.Array parts, Literal.Array keys, Literal.Boolean thenWhole] }) return null;
        var selections = TextsOf(parts).Select(part => PartSelection.TryParse(part, out var selection, out _) ? selection : PartSelection.All);
        var trusted = TextsOf(keys).Select(key => KeyId.TryParse(key, out var read) ? read : default).Where(key => key != default);
        return new([.. selections], [.. trusted]) { ThenWhole = thenWhole.Value };

        static IEnumerable<string> TextsOf(Literal.Array list) => list.Items.ToArray().Select(item => ((Literal.String)item).Value);
    }

    private static Literal.Array ToLiteral(PartTerms terms) => new(
        new Literal.Array([.. terms.Selections.Select(part => (Literal)part.Text)]),
        new Literal.Array([.. terms.Trusted.Select(key => (Literal)key.ToString())]),
        terms.ThenWhole);

    private static byte[] Pack(PartBase part)
    {
        var bytes = new JsonBuffer();
        bytes.AddLengthPrefixed(JsonText.Write(part.Create.Payload));
        bytes.AddLengthPrefixed(JsonText.Write(part.Claim.ToLiteral()));
        bytes.AddLengthPrefixed(System.Text.Encoding.ASCII.GetBytes(part.At.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture)));
        bytes.AddLengthPrefixed(System.Text.Encoding.UTF8.GetBytes(part.Holds));
        Varint.Write(part.Ranges.Count, bytes);
        foreach (var range in part.Ranges)
        {
            bytes.AddLengthPrefixed(System.Text.Encoding.UTF8.GetBytes(range.Collection));
            range.Range.WriteTo(bytes);
            foreach (int number in (ReadOnlySpan<int>)[range.Before, range.Size, range.Items.Count]) Varint.Write(number, bytes);
            foreach (var item in range.Items)
            {
                bytes.AddLengthPrefixed(item.Key.Span);
                Varint.Write(item.Size, bytes);
                bytes.AddLengthPrefixed(item.Value.Span);
            }
        }
        bytes.AddLengthPrefixed(System.Text.Encoding.UTF8.GetBytes(part.Rules ?? ""));
        var packed = new JsonBuffer();
        Varint.Write(bytes.Length, packed);
        packed.Add(Deflate.Compress(bytes.Written));
        return packed.Written.ToArray();
    }

    private bool TryUnpack(ReadOnlyMemory<byte> packed, out PartBase part, bool isHeadOnly = false)
    {
        part = null!;
        var head = packed.Span;
        if (!Varint.TryTake(ref head, out int length) || !Deflate.TryDecompress(packed[^head.Length..], length, out byte[] bytes)) return false;
        ReadOnlyMemory<byte> rest = bytes;
        if (!BinaryFields.TryReadLengthPrefixed(ref rest, out var create) || !LiteralReader.TryRead(create.Span, out var payload, out _)) return false;
        if (!BinaryFields.TryReadLengthPrefixed(ref rest, out var text) || !LiteralReader.TryRead(text.Span, out var claimed, out _)) return false;
        if (!SignedSnapshot.TryRead(claimed, out var claim, out _)) return false;
        if (!BinaryFields.TryReadLengthPrefixed(ref rest, out var at) || !long.TryParse(at.Span, CultureInfo.InvariantCulture, out long seconds)) return false;
        if (seconds is < 0 or > SecondsMax) return false;
        if (!BinaryFields.TryReadLengthPrefixed(ref rest, out var holds) || !RangeProof.TryTakeCount(ref rest, out int count)) return false;
        var ranges = new List<SnapshotRange>();
        for (; count > 0 && !isHeadOnly; count--)
        {
            if (!BinaryFields.TryReadLengthPrefixed(ref rest, out var name) || !StateRange.TryTake(ref rest, out var wanted)) return false;
            if (!RangeProof.TryTakeCount(ref rest, out int before)) return false;
            if (!RangeProof.TryTakeCount(ref rest, out int size)) return false;
            if (!RangeProof.TryTakeCount(ref rest, out int items)) return false;
            var held = new List<StateItem>();
            for (; items > 0; items--)
            {
                if (!BinaryFields.TryReadLengthPrefixed(ref rest, out var key) || !RangeProof.TryTakeCount(ref rest, out int elements)) return false;
                if (!BinaryFields.TryReadLengthPrefixed(ref rest, out var value)) return false;
                held.Add(new(key, value, elements));
            }
            ranges.Add(new(System.Text.Encoding.UTF8.GetString(name.Span), wanted, held, before, size));
        }
        if (Entry.RebuildFirst(payload, id) is not { } first) return false;
        // Read the name of the rule set (variant of the validation rules).
        // Older releases stored no name, so assume their only rule set, D3c0937.
        // This assumption cannot harm this library's own types, because they do not depend on the rule set.
        string? rules = BinaryFields.TryReadLengthPrefixed(ref rest, out var known) ? System.Text.Encoding.UTF8.GetString(known.Span) : RuleSet.D3c0937.Name;
        if (rules.Length == 0 || isHeadOnly) rules = null;
        part = new(first, claim, ranges, DateTimeOffset.FromUnixTimeSeconds(seconds), System.Text.Encoding.UTF8.GetString(holds.Span)) { Rules = rules };
        return true;
    }

    private string EntryPrefix => $"{StoreKeys.PartEntry}{id}/";

    private const long SecondsMax = 253_402_300_799;   // The end of the year 9999.
    // The maximum size of a stored entry in bytes. It is enough for the largest payload plus the longest header.
    private const int EntryBytesMax = 5 * Limits.PayloadBytesMax;
}

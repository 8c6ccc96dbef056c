namespace Hhs.Groups;

/// <summary>A seal with the entries that it covers. Nodes store and exchange only whole blocks.</summary>
/// <remarks>A roster seal covers one request, a takeover covers nothing, and a chapter's seal covers entries of that chapter.</remarks>
internal sealed class Block
{
    private Block(GroupEntry seal, IReadOnlyList<GroupEntry> entries, ReadOnlyMemory<byte> bytes) => (Seal, Entries, Bytes) = (seal, entries, bytes);

    public GroupEntry Seal { get; }

    public IReadOnlyList<GroupEntry> Entries { get; }

    public ReadOnlyMemory<byte> Bytes { get; }

    public ContentHash Id => Seal.Id;

    /// <summary>The request of a roster's block. A takeover is its own request.</summary>
    public GroupEntry Request => Entries is [var request] ? request : Seal;

    public bool IsSigned => Seal.IsSigned && Entries.All(entry => entry.IsSigned);

    public static Block Of(GroupEntry seal, IReadOnlyList<GroupEntry> entries)
    {
        var writer = new FieldWriter().Bytes(seal.Bytes.Span);
        return new(seal, entries, writer.List(entries, entry => writer.Bytes(entry.Bytes.Span)).ToArray());
    }

    /// <summary>Parses untrusted bytes, and checks that the seal names exactly these entries.</summary>
    public static Block? TryRead(ContentHash group, ReadOnlyMemory<byte> bytes, out Reject why)
    {
        var reader = new FieldReader(bytes);
        if (bytes.Length > GroupLimits.BlockBytesMax) reader.Fail(RejectCode.OverLimit, $"a block has at most {GroupLimits.BlockBytesMax:N0} bytes");
        var seal = GroupEntry.Read(group, reader);
        GroupEntry[] entries = reader.List(0, GroupLimits.ListMax, "the number of entries under a seal", () => GroupEntry.Read(group, reader)!);
        if (!reader.HasFailed) reader.Require(Covers(seal!.Body, entries), "a seal does not name the entries of its block");
        why = reader.Error ?? default;
        return reader.Error is null ? new(seal!, entries, bytes) : null;
    }

    /// <summary>Parses a block from the local store.</summary>
    public static Block ReadStored(ContentHash group, ReadOnlyMemory<byte> bytes) =>
        TryRead(group, bytes, out var why) ?? throw new InvalidDataException($"a stored block of a group is damaged: {why.Detail}");

    private static bool Covers(EntryBody body, GroupEntry[] entries) => body switch
    {
        RosterSeal seal => entries is [{ Body: Groups.Request or Removal } request] && request.Id == seal.Request,
        ChapterSeal seal => entries.Length > 0 && entries.All(entry => entry.Body is ChapterEntry) && ChapterSeal.OrderOf(entries) == seal.Order,
        _ => body is Takeover && entries.Length == 0,
    };

    /// <summary>The bytes that the entries of a block may have, each with its length. The rest is left for the seal.</summary>
    public const int EntryBytesMax = GroupLimits.BlockBytesMax - 1_024;
}
